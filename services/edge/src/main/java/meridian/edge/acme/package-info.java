/** TLS certificates by ACME (RFC 8555), with the HTTP-01 challenge. */
@NullMarked
package meridian.edge.acme;

import org.jspecify.annotations.NullMarked;
