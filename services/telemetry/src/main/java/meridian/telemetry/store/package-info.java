/** Keeps telemetry as Parquet files in the system bucket, and searches it. */
@NullMarked
package meridian.telemetry.store;

import org.jspecify.annotations.NullMarked;
