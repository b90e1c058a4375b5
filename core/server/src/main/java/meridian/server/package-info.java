/** Shared server infrastructure: per-client connection limits, TLS reload, admin pages. */
@NullMarked
package meridian.server;

import org.jspecify.annotations.NullMarked;
