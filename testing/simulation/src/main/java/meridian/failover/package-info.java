/** PostgreSQL's failover: the real decisions, on models of the servers and the store. */
@NullMarked
package meridian.failover;

import org.jspecify.annotations.NullMarked;
