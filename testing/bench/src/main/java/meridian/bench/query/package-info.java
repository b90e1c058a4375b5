/** Queries beside plain DuckDB. */
@NullMarked
package meridian.bench.query;

import org.jspecify.annotations.NullMarked;
