/** The commands, by group. */
@NullMarked
package meridian.cache.command;

import org.jspecify.annotations.NullMarked;
