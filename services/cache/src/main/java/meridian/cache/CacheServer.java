package meridian.cache;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Environment;
import meridian.cache.command.Commands;
import meridian.cache.engine.AccessRules;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Settings;
import meridian.cache.cluster.ClientMemory;
import meridian.cache.cluster.CacheCluster;
import meridian.server.EventLoops;
import meridian.server.Listener;
import meridian.server.Sockets;

/** The port of a cache, and the thread that runs all of its commands. */
final class CacheServer implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    static final int CONNECTIONS_MAX = 10_000;

    private final Sockets sockets = Sockets.alone(1, EventLoops.Io.AUTO);
    private final EventLoop loop = sockets.loops().next();
    private final SlowReaders slow = new SlowReaders();
    private final CacheCluster spread;
    private final Listener listener;

    /** Says where the shards are. */
    interface Spreading {
        /**
         * @param loop the thread that runs commands
         * @param caches one for each shard
         */
        CacheCluster spread(EventLoop loop, Listener listener, CacheCluster.Around around, List<Cache> caches);
    }

    private CacheServer(
            CacheConfig config,
            Environment ports,
            Function<Sockets, Listener> listen,
            Function<EventLoop, AccessRules> rules,
            Spreading spreading) {
        this.listener = listen.apply(sockets);
        CacheCluster.Around around = new CacheCluster.Around(
                Commands.table(), rules.apply(loop), config.requestMax(), new ClientMemory(config.clientLimit()));
        this.spread = spreading.spread(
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
        listener.accept(client -> {
            spread.use();
            Connection.open(client, spread, slow);
        });
        spread.onFirstUse(
                () -> {
                    sockets.every(loop, POLL_INTERVAL, spread::poll);
                    spread.poll();
                },
                loop);
    }

    /**
     * Listens from now on.
     *
     * @param rules makes them for the thread that runs commands
     */
    static CacheServer start(
            CacheConfig config,
            Environment ports,
            Function<Sockets, Listener> listen,
            Function<EventLoop, AccessRules> rules,
            Spreading spreading) {
        return new CacheServer(config, ports, listen, rules, spreading);
    }

    /** As above, for a cache that is here alone and asks nobody who they are. */
    static CacheServer start(CacheConfig config, Environment ports) {
        return start(
                config,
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

    CacheCluster spread() {
        return spread;
    }

    @Override
    public void close() {
        listener.close();
        spread.save();
    }
}
