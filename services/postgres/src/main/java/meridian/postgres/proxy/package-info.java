/** Logins on the client ports, and the relay of connections to the servers. */
@NullMarked
package meridian.postgres.proxy;

import org.jspecify.annotations.NullMarked;
