/**
 * Multi-region caches and their replication. Each key is a state-based CRDT, from which its visible value is derived.
 */
@NullMarked
package meridian.cache.region;

import org.jspecify.annotations.NullMarked;
