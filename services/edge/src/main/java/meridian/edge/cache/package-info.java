/** A shared HTTP cache (RFC 9111) in memory and on disk. Nothing here connects to clients or origins. */
@NullMarked
package meridian.edge.cache;

import org.jspecify.annotations.NullMarked;
