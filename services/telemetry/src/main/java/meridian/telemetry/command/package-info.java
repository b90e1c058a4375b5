/** The commands of {@code meridian app} that show telemetry. */
@NullMarked
package meridian.telemetry.command;

import org.jspecify.annotations.NullMarked;
