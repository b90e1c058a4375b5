/** Receives, stores and searches the traces, logs and metrics of applications. */
@NullMarked
package meridian.telemetry;

import org.jspecify.annotations.NullMarked;
