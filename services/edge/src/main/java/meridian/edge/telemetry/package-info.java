/** Telemetry of completed requests: metrics and access logs. */
@NullMarked
package meridian.edge.telemetry;

import org.jspecify.annotations.NullMarked;
