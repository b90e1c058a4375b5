/** Takes telemetry from clients and from the node itself, and keeps it on the local disk until it has been passed on. */
@NullMarked
package meridian.telemetry.ingest;

import org.jspecify.annotations.NullMarked;
