/** Blocking clients for health checks over TCP, HTTP and gRPC. */
@NullMarked
package meridian.server.probe;

import org.jspecify.annotations.NullMarked;
