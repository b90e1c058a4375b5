package meridian.postgres.proxy;

import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Poll;
import meridian.component.NodeContext;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.Password;
import meridian.postgres.catalog.PostgresConfig;
import meridian.postgres.server.Login;
import meridian.postgres.server.Messages;
import meridian.postgres.server.Parameters;
import meridian.postgres.server.PostgresException;
import meridian.postgres.server.Roles;
import meridian.postgres.server.Shell;
import meridian.postgres.server.SqlSession;
import meridian.server.ChildCommand;
import meridian.server.Listener;
import meridian.server.Sockets;
import meridian.server.Supervisor;
import meridian.server.sandbox.Sandbox;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * PgBouncer for one server's clients on this node. The node is on both sides of it: it logs the clients in, and it accepts PgBouncer's
 * connections and routes them to the current primary. So PgBouncer knows no user, no server and no password but its own.
 *
 * <p>PgBouncer keeps a pool for each name of a database. The node gives it an alias for each combination of a database, a role and its
 * rights, so no client gets a connection that was opened with other rights.
 */
final class Pool implements Supervisor.Program, Handshake.Acceptor, AutoCloseable {
    /** How long a switchover waits for running transactions. */
    static final Duration PAUSE_TIMEOUT = Duration.ofSeconds(2);

    /** How long clients are held while there is no primary. */
    private static final Duration HOLD_TIMEOUT = Duration.ofSeconds(25);

    private static final Logger LOG = LoggerFactory.getLogger(Pool.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** A child process has a low priority, so its start can take long on a busy machine. Another start would take as long. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private static final long MEMORY_BYTES_MAX = 256 << 20;
    private static final String USER = "pooled";
    private static final String LOOPBACK = "127.0.0.1";

    /** Takes a folder, the program and the settings. The users come from standard input, since others can read arguments. */
    private static final String START =
            "cd \"$1\"; cat >users; printf %s \"$3\" >pgbouncer.ini; exec \"$2\" pgbouncer.ini";

    private final NodeContext node;
    private final PostgresConfig config;
    private final Router router;
    private final Path program;
    private final Password password;
    private final Listener upstream;
    private final ChannelGroup clients = Backends.newGroup();
    private final Map<Key, String> aliases = new ConcurrentHashMap<>();
    private final Map<String, Key> keys = new ConcurrentHashMap<>();
    private final Supervisor supervisor;

    private volatile Database database;
    private volatile int port;
    private volatile boolean listening;
    private volatile int size;
    private Optional<Paused> paused = Optional.empty();

    private record Key(Destination destination, Login login) {}

    private record Paused(long epoch, long nanos) {}

    Pool(NodeContext node, PostgresConfig config, Database database, Router router, Path program) {
        this.node = node;
        this.config = config;
        this.database = database;
        this.router = router;
        this.program = program;
        this.password = Password.create(node.environment().randomness());
        this.upstream = Listener.bind(
                Sockets.on(node.loops()),
                "the port for PgBouncer",
                new Address(LOOPBACK, 0),
                Optional.empty(),
                config.connectionsMax());
        upstream.accept(
                client -> new Handshake.Port(Backends.Purpose.READ_WRITE, Optional.empty()).serve(client, this));
        this.supervisor = Supervisor.start(
                new Supervisor.Settings("pgbouncer", MEMORY_BYTES_MAX, POLL_INTERVAL),
                this,
                node.environment(),
                node.sandboxes());
    }

    Database database() {
        return database;
    }

    /** The pools of all nodes together use at most half of the server's connections. */
    private int wantedSize() {
        int connections = Integer.parseInt(Parameters.of(database).getOrDefault("max_connections", "0"));
        return Math.max(1, connections / 2 / node.cluster().members().size());
    }

    @Override
    public List<String> command(Sandbox sandbox) {
        port = freePort();
        size = wantedSize();
        int target = upstream.address().port();
        sandbox.program(program.toString(), program).bind(port, 1).connect(List.of(target));
        return List.of(
                "sh",
                "-ec",
                START,
                "sh",
                sandbox.homeOf(systemUser()).toString(),
                program.toString(),
                settings(target));
    }

    /** Returns its configuration, which has no Unix socket, on which PgBouncer would admit every process of its own system user as an administrator. */
    private String settings(int upstreamPort) {
        return """
                [databases]
                * = host=127.0.0.1 port=%d
                [pgbouncer]
                listen_addr = 127.0.0.1
                listen_port = %d
                unix_socket_dir =
                max_client_conn = %d
                default_pool_size = %d
                max_user_connections = %<d
                admin_users = %s
                auth_type = plain
                auth_file = users
                pool_mode = transaction
                ignore_startup_parameters = extra_float_digits
                server_tls_sslmode = disable
                server_connect_timeout = 30
                server_login_retry = 1
                server_idle_timeout = 60
                log_connections = 0
                log_disconnections = 0
                log_stats = 0
                """.formatted(upstreamPort, port, config.connectionsMax(), size, Roles.AGENT);
    }

    private static int freePort() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.ofLiteral(LOOPBACK))) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Optional<String> systemUser() {
        return Optional.of(config.user()).filter(_ -> Shell.IS_ROOT);
    }

    @Override
    public ProcessBuilder builder(List<String> command) {
        return new ProcessBuilder(ChildCommand.signalled("KILL", systemUser(), command))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
    }

    @Override
    public Supervisor.Instance awaitReady(Process process) throws ExecutionException {
        try (BufferedWriter users = process.outputWriter(StandardCharsets.UTF_8)) {
            users.write("\"%1$s\" \"%2$s\"\n\"%3$s\" \"%2$s\"\n".formatted(USER, password.text(), Roles.AGENT));
        } catch (IOException e) {
            throw new ExecutionException(e);
        }
        if (!Poll.until(START_TIMEOUT, () -> listening || !process.isAlive()) || !listening) {
            throw new ExecutionException(new IOException("it did not start"));
        }
        return new Supervisor.Instance() {
            @Override
            public boolean poll() {
                return administer("SHOW VERSION");
            }

            @Override
            public void close() {
                listening = false;
            }
        };
    }

    /** Only its log tells that the port is PgBouncer's own. The other lines may name databases and users. */
    @Override
    public boolean log(String line) {
        if (line.contains(" LOG process up")) {
            listening = true;
        }
        return false;
    }

    private InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.ofLiteral(LOOPBACK), port);
    }

    /** Runs a command in PgBouncer's console, and returns whether it has succeeded. */
    private boolean administer(String command) {
        try (SqlSession console = new SqlSession(address(), password, Map.of("database", "pgbouncer"), PAUSE_TIMEOUT)) {
            if (listening) {
                console.rows(command);
            }
            return listening;
        } catch (PostgresException e) {
            LOG.debug("PgBouncer's command {} failed", command, e);
            return false;
        }
    }

    Backends.Backend backend() {
        if (!listening) {
            String error = supervisor.status().error().reveal();
            throw new PostgresException(
                    error.isEmpty() ? "PgBouncer is starting" : "PgBouncer is not running: " + error);
        }
        return new Backends.Backend(address(), clients);
    }

    boolean fails() {
        return supervisor.status().state() == Supervisor.State.FAILED;
    }

    /** Returns the messages with which the node logs a client in to PgBouncer. */
    byte[] startup(Router.Target target) {
        Key key = new Key(target.destination(), target.login());
        String alias = aliases.computeIfAbsent(
                key,
                _ -> HexFormat.of().toHexDigits(node.environment().randomness().nextLong()));
        keys.put(alias, key);
        Map<String, String> parameters = new LinkedHashMap<>(target.hello().parameters());
        parameters.putAll(Map.of("user", USER, "database", alias));
        return Messages.login(target.hello().version(), parameters, password);
    }

    @Override
    public boolean needsPassword(Handshake.Hello hello) {
        return true;
    }

    /** Connects PgBouncer to the primary. */
    @Override
    public Handshake.Relay connect(Handshake.Hello hello, Optional<String> given) {
        Key key = keys.get(hello.database());
        if (key == null
                || !MessageDigest.isEqual(
                        Bytes.utf8(given.orElse("")).array(),
                        Bytes.utf8(password.text()).array())) {
            throw SqlState.INVALID_PASSWORD.because("this port is only for PgBouncer");
        }
        hello.client().slot().requested();
        BooleanSupplier isAllowed = () -> key.login.isCurrent(node.access().state(), database.name());
        SqlState.INSUFFICIENT_PRIVILEGE.unless(isAllowed.getAsBoolean(), "the user's rights have changed");
        return router.toServer(
                new Router.Target(hello, "the pool on " + node.links().self(), key.destination, key.login, isAllowed),
                HOLD_TIMEOUT);
    }

    @Override
    public Handshake.Relay cancel(Channel client, byte[] key) {
        return router.cancel(client, key);
    }

    /** PgBouncer stays paused if the command times out. */
    synchronized void pause(long epoch) {
        paused = Optional.of(new Paused(epoch, node.environment().ticker().nanos()));
        administer("PAUSE");
    }

    synchronized void update(Database current) {
        database = current;
        if (paused.filter(since -> current.topology().epoch() > since.epoch
                        || node.environment().ticker().since(since.nanos).compareTo(HOLD_TIMEOUT) > 0)
                .isPresent()) {
            paused = Optional.empty();
            if (!administer("RESUME")) {
                supervisor.restart();
            }
        }
        int wanted = wantedSize();
        if (wanted != size
                && administer("SET default_pool_size = " + wanted)
                && administer("SET max_user_connections = " + wanted)) {
            size = wanted;
        }
    }

    @Override
    public void close() {
        clients.close();
        supervisor.close();
        upstream.close();
    }
}
