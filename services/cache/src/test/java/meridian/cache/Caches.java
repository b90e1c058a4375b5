package meridian.cache;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.Environment;
import meridian.cache.cluster.CacheCluster;
import meridian.cache.engine.Eviction;
import meridian.cache.engine.Persistence;
import meridian.cache.region.Regions;
import meridian.component.Startup;
import meridian.server.PortConfig;

/** Standalone caches for tests. */
final class Caches {
    static final long CLIENT_MEMORY = 40 << 20;

    private Caches() {}

    /** On a port that is free. */
    static CacheServer start(long memory, Eviction eviction, int shards) {
        return start(memory, eviction, shards, 1 << 20);
    }

    /** @param requestMax the longest command, in bytes */
    static CacheServer start(long memory, Eviction eviction, int shards, int requestMax) {
        return start(memory, eviction, shards, requestMax, Environment.ofMachine());
    }

    /** Its clock stands still, so times to live are exact. */
    static CacheServer frozen(int shards) {
        return start(
                64 << 20,
                Eviction.NOEVICTION,
                shards,
                4 << 20,
                Environment.ofMachine().with(() -> 1_800_000_000_000L));
    }

    static CacheServer start(long memory, Eviction eviction, int shards, int requestMax, Environment ports) {
        return CacheServer.start(
                new CacheConfig(
                        Startup.FIRST_USE,
                        new PortConfig(new Address("127.0.0.1", 0), Optional.empty()),
                        Optional.empty(),
                        memory,
                        eviction,
                        requestMax,
                        CLIENT_MEMORY,
                        CacheCluster.Mode.PLAIN,
                        shards,
                        1,
                        Regions.GLOBAL,
                        List.of(),
                        Duration.ZERO,
                        Persistence.Mode.NONE,
                        0),
                ports);
    }
}
