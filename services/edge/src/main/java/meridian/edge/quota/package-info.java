/** The per-client state of rate limits, independent of HTTP. */
@NullMarked
package meridian.edge.quota;

import org.jspecify.annotations.NullMarked;
