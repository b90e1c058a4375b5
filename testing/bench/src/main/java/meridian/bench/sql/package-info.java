/** PostgreSQL's failover and proxy, next to Patroni and HAProxy. */
@NullMarked
package meridian.bench.sql;

import org.jspecify.annotations.NullMarked;
