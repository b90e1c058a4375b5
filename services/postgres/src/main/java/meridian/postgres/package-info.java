/** PostgreSQL with failover. {@link meridian.postgres.Controller} decides, and {@link meridian.postgres.Instance} acts. */
@NullMarked
package meridian.postgres;

import org.jspecify.annotations.NullMarked;
