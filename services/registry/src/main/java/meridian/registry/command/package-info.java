/** The command {@code meridian service}. */
@NullMarked
package meridian.registry.command;

import org.jspecify.annotations.NullMarked;
