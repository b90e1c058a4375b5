/** Connections below HTTP: event loops, TLS, PROXY protocol, limits, and TCP and UDP proxies. */
@NullMarked
package meridian.edge.socket;

import org.jspecify.annotations.NullMarked;
