/** The telemetry worker: it turns OTLP into Parquet, and searches that with DuckDB. */
@NullMarked
package meridian.sql.telemetry;

import org.jspecify.annotations.NullMarked;
