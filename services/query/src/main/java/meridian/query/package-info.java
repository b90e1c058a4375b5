/** SQL over the cluster's data, views, dashboards and models. DuckDB and Tribuo run in worker processes. */
@NullMarked
package meridian.query;

import org.jspecify.annotations.NullMarked;
