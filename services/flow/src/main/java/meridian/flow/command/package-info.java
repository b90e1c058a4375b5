/** The commands below {@code meridian flow}. */
@NullMarked
package meridian.flow.command;

import org.jspecify.annotations.NullMarked;
