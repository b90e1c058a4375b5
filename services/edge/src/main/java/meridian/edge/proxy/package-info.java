/**
 * Proxies requests to origins and responses back. One event loop handles both ends of an exchange, so nothing here
 * needs a lock, and nothing may block.
 */
@NullMarked
package meridian.edge.proxy;

import org.jspecify.annotations.NullMarked;
