package meridian.postgres.proxy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import meridian.cluster.ClusterMember;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import meridian.postgres.catalog.Catalog;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.PostgresConfig;
import meridian.postgres.server.PostgresException;
import meridian.postgres.server.Shell;

/** The connection pools of this node: one for each server, from its first pooled client. */
public final class Pools implements AutoCloseable {
    private static final Duration PAUSE_CALL_TIMEOUT = Pool.PAUSE_TIMEOUT.plusSeconds(1);

    private final NodeContext node;
    private final PostgresConfig config;
    private final Catalog catalog;
    private final Rpc<Pause, Boolean> pause;
    private final Map<String, Pool> running = new ConcurrentHashMap<>();
    private boolean closed;

    private record Pause(String database, long epoch) {}

    public Pools(NodeContext node, PostgresConfig config, Catalog catalog) {
        this.node = node;
        this.config = config;
        this.catalog = catalog;
        this.pause = node.cluster().rpc(Rpc.Spec.of("postgres-pause", Pause.class, Boolean.class), call -> {
            Optional.ofNullable(running.get(call.database)).ifPresent(pool -> pool.pause(call.epoch));
            return true;
        });
    }

    synchronized Pool of(Database database, Router router) {
        SqlState.CANNOT_CONNECT_NOW.unless(!closed, "the node is stopping");
        return running.computeIfAbsent(database.id(), _ -> new Pool(node, config, database, router, findProgram()));
    }

    private Path findProgram() {
        return Stream.concat(
                        config.binaries().stream(),
                        Stream.of((Shell.PATH + ":/usr/sbin").split(":")).map(Path::of))
                .map(folder -> folder.resolve("pgbouncer"))
                .filter(file -> file.isAbsolute() && node.environment().disk().exists(file))
                .findFirst()
                .orElseThrow(() -> SqlState.CANNOT_CONNECT_NOW.because("PgBouncer is not installed on "
                        + node.links().self() + ": install it, for example with `apt install pgbouncer`"));
    }

    public Backends.Backend backend(String database) {
        return Optional.ofNullable(running.get(database))
                .orElseThrow(() -> new PostgresException("it has no pool"))
                .backend();
    }

    /** Makes the pools of all nodes hold new transactions until the next epoch, and waits a short time for the running ones. */
    public void pauseAll(Database database) {
        pause.callEach(
                        node.cluster().nodes(ClusterMember::isAlive),
                        new Pause(database.id(), database.topology().epoch()),
                        PAUSE_CALL_TIMEOUT)
                .join();
    }

    /** Follows the changes of the databases, and stops the pools of deleted ones. */
    public void update() {
        running.forEach((id, pool) -> catalog.current(pool.database()).ifPresentOrElse(pool::update, () -> {
            running.remove(id);
            pool.close();
        }));
    }

    public boolean anyFails() {
        return running.values().stream().anyMatch(Pool::fails);
    }

    @Override
    public synchronized void close() {
        closed = true;
        running.values().forEach(Pool::close);
        running.clear();
    }
}
