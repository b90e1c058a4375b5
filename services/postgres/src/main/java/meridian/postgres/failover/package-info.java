/** The failover protocol as pure functions, without clocks or I/O. */
@NullMarked
package meridian.postgres.failover;

import org.jspecify.annotations.NullMarked;
