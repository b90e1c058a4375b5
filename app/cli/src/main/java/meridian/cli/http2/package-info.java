/** Minimal gRPC client for single-request commands: HTTP/2 on a plain socket, which loads quickly. */
@NullMarked
package meridian.cli.http2;

import org.jspecify.annotations.NullMarked;
