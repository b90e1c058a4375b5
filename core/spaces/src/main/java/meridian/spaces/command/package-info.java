/** The commands {@code space} and {@code region list}. */
@NullMarked
package meridian.spaces.command;

import org.jspecify.annotations.NullMarked;
