package meridian.cache;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Environment;
import meridian.cache.cluster.CacheCluster;
import meridian.cache.cluster.ClientMemory;
import meridian.cache.command.Commands;
import meridian.cache.engine.AccessRules;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Settings;
import meridian.cache.script.LibraryStore;
import meridian.server.EventLoops;
import meridian.server.Listener;
import meridian.server.Sockets;

/** The cache's listener, and the thread that runs all its commands. */
final class CacheServer implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    static final int CONNECTIONS_MAX = 10_000;

    private final Sockets sockets = Sockets.alone(1, EventLoops.Io.AUTO);
    private final EventLoop loop = sockets.loops().next();
    private final SlowReaders slow = new SlowReaders();
    private final CacheCluster cacheCluster;
    private final Listener listener;

    /** Creates the shard placement. */
    interface Spreading {
        /**
         * @param loop the thread that runs commands
         * @param caches one for each shard
         */
        CacheCluster cacheCluster(EventLoop loop, Listener listener, CacheCluster.Around around, List<Cache> caches);
    }

    private CacheServer(
            CacheConfig config,
            LibraryStore libraries,
            Environment ports,
            Function<Sockets, Listener> listen,
            Function<EventLoop, AccessRules> rules,
            Spreading spreading) {
        this.listener = listen.apply(sockets);
        CacheCluster.Around around = new CacheCluster.Around(
                Commands.table(libraries),
                rules.apply(loop),
                config.requestMax(),
                new ClientMemory(config.clientLimit()));
        this.cacheCluster = spreading.cacheCluster(
                loop,
                listener,
                around,
                Stream.generate(() -> new Cache(
                                around.commands(),
                                new Settings(config.memory(), config.eviction()),
                                around.rules(),
                                ports.clock(),
                                ports.randomness()))
                        .limit(config.shards())
                        .toList());
        boolean insecure = config.port().isOpen();
        listener.accept(client -> {
            cacheCluster.use();
            Connection.open(client, cacheCluster, slow, insecure);
        });
        cacheCluster.onFirstUse(
                () -> {
                    sockets.every(loop, POLL_INTERVAL, cacheCluster::poll);
                    cacheCluster.poll();
                },
                loop);
    }

    /**
     * Starts listening.
     *
     * @param rules creates the access rules for the command thread
     */
    static CacheServer start(
            CacheConfig config,
            LibraryStore libraries,
            Environment ports,
            Function<Sockets, Listener> listen,
            Function<EventLoop, AccessRules> rules,
            Spreading spreading) {
        return new CacheServer(config, libraries, ports, listen, rules, spreading);
    }

    /** As above, for a standalone cache without authentication. */
    static CacheServer start(CacheConfig config, Environment ports) {
        return start(
                config,
                LibraryStore.inMemory(),
                ports,
                sockets -> Listener.bindOrRetry(sockets, "cache", config.port(), CONNECTIONS_MAX, ports.disk()),
                _ -> AccessRules.NONE,
                (_, _, around, caches) -> CacheCluster.alone(around, caches));
    }

    Address address() {
        return listener.address();
    }

    /** The thread that runs commands. */
    EventLoop loop() {
        return loop;
    }

    CacheCluster cluster() {
        return cacheCluster;
    }

    @Override
    public void close() {
        listener.close();
        cacheCluster.save();
    }
}
