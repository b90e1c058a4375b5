/** The process that runs queries on DuckDB. */
@NullMarked
package meridian.sql;

import org.jspecify.annotations.NullMarked;
