package meridian.cache;

import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import meridian.base.Address;
import meridian.base.Environment;
import meridian.cache.cluster.CacheCluster;
import meridian.cache.cluster.CacheThreads;
import meridian.cache.cluster.ClientMemory;
import meridian.cache.command.Commands;
import meridian.cache.engine.AccessRules;
import meridian.cache.engine.Cache;
import meridian.cache.engine.CommandTable;
import meridian.cache.engine.Settings;
import meridian.cache.script.LibraryStore;
import meridian.component.LinkServer;
import meridian.server.EventLoops;
import meridian.server.Listener;
import meridian.server.Sockets;

/** The cache's listener, and the threads that serve its clients and run its shards. */
final class CacheServer implements LinkServer, AutoCloseable {

    static final int CONNECTIONS_MAX = 10_000;

    private final CacheThreads threads;
    private final SlowReaders slow = new SlowReaders();
    private final CacheCluster cacheCluster;
    private final Listener listener;
    private final EventLoops loops;
    private final AtomicInteger linkConnections = new AtomicInteger();

    /** Creates the shard placement. */
    interface Spreading {
        /** @param caches one for each shard */
        CacheCluster cacheCluster(
                CacheThreads threads, Listener listener, CacheCluster.Around around, List<Cache> caches);
    }

    /**
     * Starts listening.
     *
     * @param rules creates the access rules with the control thread
     */
    CacheServer(
            CacheConfig config,
            LibraryStore libraries,
            Environment ports,
            Function<Sockets, Listener> listen,
            Function<EventLoop, AccessRules> rules,
            Spreading spreading) {
        Sockets sockets = Sockets.alone(
                Math.min(config.shards(), Runtime.getRuntime().availableProcessors()), EventLoops.Io.AUTO);
        this.loops = sockets.loops();
        this.threads = new CacheThreads(sockets.loops().all());
        this.listener = listen.apply(sockets);
        // Each thread has its own script cache.
        Map<EventLoop, CommandTable> commands = new HashMap<>();
        IntFunction<CommandTable> commandsOf =
                shard -> commands.computeIfAbsent(threads.of(shard), _ -> Commands.table(libraries));
        CacheCluster.Around around = new CacheCluster.Around(
                commandsOf.apply(0),
                rules.apply(threads.control()),
                config.requestMax(),
                new ClientMemory(config.clientLimit()));
        this.cacheCluster = spreading.cacheCluster(
                threads,
                listener,
                around,
                IntStream.range(0, config.shards())
                        .mapToObj(shard -> new Cache(
                                commandsOf.apply(shard),
                                new Settings(config.memory(), config.eviction()),
                                around.rules(),
                                ports.clock(),
                                ports.randomness()))
                        .toList());
        boolean insecure = config.port().isOpen();
        listener.accept(client -> {
            cacheCluster.use();
            Connection.open(client, cacheCluster, slow, insecure, Optional.empty());
        });
    }

    /** Starts a standalone cache without authentication. */
    static CacheServer start(CacheConfig config, Environment ports) {
        return new CacheServer(
                config,
                LibraryStore.inMemory(),
                ports,
                sockets -> Listener.bindOrRetry(sockets, "cache", config.port(), CONNECTIONS_MAX, ports.disk()),
                _ -> AccessRules.NONE,
                (threads, _, around, caches) -> CacheCluster.alone(threads, around, caches));
    }

    Address address() {
        return listener.address();
    }

    int connections() {
        return listener.connections() + linkConnections.get();
    }

    @Override
    public EventLoops loops() {
        return loops;
    }

    @Override
    public void serve(Listener.Client client, Link link) {
        linkConnections.incrementAndGet();
        client.channel().closeFuture().addListener(_ -> linkConnections.decrementAndGet());
        cacheCluster.use();
        Connection.open(client, cacheCluster, slow, false, Optional.of(link.caller()));
    }

    CacheThreads threads() {
        return threads;
    }

    CacheCluster cluster() {
        return cacheCluster;
    }

    @Override
    public void close() {
        threads.close();
        listener.close();
        cacheCluster.save();
    }
}
