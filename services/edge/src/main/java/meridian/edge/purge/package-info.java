/** Purges of the cache: of one gateway, or of all gateways of a cluster through its store. */
@NullMarked
package meridian.edge.purge;

import org.jspecify.annotations.NullMarked;
