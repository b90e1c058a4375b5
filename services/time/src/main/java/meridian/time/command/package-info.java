/** The commands of this module. */
@NullMarked
package meridian.time.command;

import org.jspecify.annotations.NullMarked;
