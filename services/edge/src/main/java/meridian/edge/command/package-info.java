/** The commands of this module. */
@NullMarked
package meridian.edge.command;

import org.jspecify.annotations.NullMarked;
