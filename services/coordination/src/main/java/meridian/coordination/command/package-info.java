/** The commands of this module. */
@NullMarked
package meridian.coordination.command;

import org.jspecify.annotations.NullMarked;
