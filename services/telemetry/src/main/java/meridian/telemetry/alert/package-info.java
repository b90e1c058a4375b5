/** Evaluates the alerts of applications, and sends their notifications. */
@NullMarked
package meridian.telemetry.alert;

import org.jspecify.annotations.NullMarked;
