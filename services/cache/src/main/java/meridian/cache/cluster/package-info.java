/** The cache on several nodes: a primary serves each shard; other nodes forward clients to it and keep replicas. */
@NullMarked
package meridian.cache.cluster;

import org.jspecify.annotations.NullMarked;
