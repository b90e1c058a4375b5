package meridian.postgres.proxy;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import java.time.Duration;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.Poll;
import meridian.cluster.Rpc;
import meridian.component.Formats;
import meridian.component.NodeContext;
import meridian.postgres.catalog.Catalog;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.PostgresConfig;
import meridian.postgres.failover.Topology;
import meridian.postgres.server.Login;
import meridian.postgres.server.Messages;
import meridian.postgres.server.PostgresException;
import meridian.server.Listener;
import meridian.server.PortConfig;

/** The read-write port and the read-only port. The database's name in a client's startup message selects the server. */
public final class Frontend implements AutoCloseable {
    /** A new connection waits for a failover to finish. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(8);

    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(2);
    private static final int LOOKUPS_MAX = 32;
    private static final String MAINTENANCE_DATABASE = "postgres";

    private final NodeContext node;
    private final PostgresConfig config;
    private final Catalog catalog;
    private final Backends backends;
    private final Logins logins;
    private final Map<Channel, Session> sessions = new ConcurrentHashMap<>();
    private final Map<String, Route> cancelKeys = new ConcurrentHashMap<>();
    private final Rpc<String, Route[]> findKey;
    private final Semaphore lookups = new Semaphore(LOOKUPS_MAX);
    private List<Port> ports = List.of();

    record Port(Listener listener, Backends.Purpose purpose, boolean tls) {}

    private record Route(String host, boolean primary, Backends.Request request) {}

    private record Session(Handshake.Hello hello, Caller caller, String database, Route route) {}

    public Frontend(NodeContext node, PostgresConfig config, Catalog catalog, Backends backends) {
        this.node = node;
        this.config = config;
        this.catalog = catalog;
        this.backends = backends;
        this.logins = new Logins(node, config.port());
        this.findKey = node.cluster()
                .rpc(
                        Rpc.Spec.of("postgres-cancel-key", String.class, Route[].class),
                        key -> Stream.ofNullable(cancelKeys.get(key)).toArray(Route[]::new));
    }

    Logins logins() {
        return logins;
    }

    public int connections() {
        return sessions.size();
    }

    public synchronized Optional<String> bindError() {
        return ports.stream()
                .flatMap(port -> port.listener.bindError().stream())
                .findFirst();
    }

    /** Listens while there is a database. Closes connections to deposed primaries, and those whose user's rights have changed. */
    public synchronized void update() {
        // Sessions first: none of them is newer than the rows.
        List<Session> open = List.copyOf(sessions.values());
        Map<String, Database> databases = catalog.all().stream().collect(Collectors.toMap(Database::id, each -> each));
        if (databases.isEmpty()) {
            close();
        } else if (ports.isEmpty()) {
            ports = List.of(
                    listen(config.port(), Backends.Purpose.READ_WRITE),
                    listen(config.readOnlyPort(), Backends.Purpose.READ_ONLY));
        }
        for (Session session : open) {
            Backends.Request request = session.route.request;
            Database database = databases.get(request.database());
            if (database == null
                    || (session.route.primary && database.topology().epoch() > request.epoch())
                    || !logins.current(session.hello, session.caller, session.database)
                            .equals(request.login())) {
                // Before the TLS handler, which would wait for a client that does not read.
                Optional.ofNullable(session.hello.client().channel().pipeline().firstContext())
                        .ifPresent(ChannelHandlerContext::close);
            }
        }
    }

    private Port listen(PortConfig address, Backends.Purpose purpose) {
        Port port = new Port(
                node.listeners().bind(address, config.connectionsMax()),
                purpose,
                address.tls().isPresent());
        port.listener.acceptBeforeTls(client -> client.channel().pipeline().addLast(new Handshake(this, port, client)));
        return port;
    }

    /** Authenticates and authorizes a client, and connects it to a server. It blocks. */
    Handshake.Relay connect(Handshake.Hello hello, Optional<String> password) {
        Caller caller = logins.authenticate(hello, password);
        String name = databaseName(hello, caller);
        Login login = logins.authorize(hello, caller, name);
        hello.client().slot().requested();
        if (catalog.find(name).isEmpty()) {
            node.access().catchUp().join();
        }
        Channel channel = hello.client().channel();
        Attempts attempts = new Attempts(channel);
        Poll.until(
                CONNECT_TIMEOUT,
                () -> !channel.isOpen() || routes(name, hello.purpose(), login).anyMatch(attempts::succeeds));
        Map.Entry<Route, ChannelHandler> connected = attempts.connected.orElseThrow(() ->
                SqlState.CANNOT_CONNECT_NOW.because("database \"" + name + "\" is unavailable: " + attempts.error));
        register(channel, new Session(hello, caller, name, connected.getKey()));

        Map<String, String> parameters = new LinkedHashMap<>(hello.parameters());
        parameters.putAll(Map.of("user", login.role(), "database", hello.database()));
        if (hello.purpose() == Backends.Purpose.READ_ONLY) {
            parameters.put("default_transaction_read_only", "on");
        }
        return new Handshake.Relay(
                connected.getValue(),
                Bytes.wrap(Messages.login(
                        hello.version(), parameters, require(name).password())),
                parameters.containsKey("replication") && login.rights() != Login.Rights.SUPERUSER);
    }

    private final class Attempts {
        private final Channel client;
        private Optional<Map.Entry<Route, ChannelHandler>> connected = Optional.empty();
        private String error = "it has no reachable primary";

        Attempts(Channel client) {
            this.client = client;
        }

        boolean succeeds(Route route) {
            try {
                connected = Optional.of(Map.entry(route, backends.connect(client, route.host, route.request)));
            } catch (PostgresException e) {
                error = String.valueOf(e.getMessage());
            }
            return connected.isPresent();
        }
    }

    /** Tools such as {@code psql -l} use the maintenance database, which each server has. */
    private String databaseName(Handshake.Hello hello, Caller caller) {
        if (!hello.database().equals(MAINTENANCE_DATABASE)) {
            return hello.database();
        }
        List<String> names = catalog.all().stream()
                .map(Database::name)
                .filter(name -> logins.current(hello, caller, name).rights() != Login.Rights.NONE)
                .toList();
        SqlState.UNKNOWN_DATABASE.unless(
                names.size() <= 1, "each database has its own server: connect to " + Formats.either(names));
        return names.isEmpty() ? MAINTENANCE_DATABASE : names.getFirst();
    }

    private Database require(String name) {
        return catalog.find(name)
                .orElseThrow(() -> SqlState.UNKNOWN_DATABASE.because("database \"" + name + "\" does not exist"));
    }

    /** Returns the servers to try. For reads the nearest standby comes first, and the primary last. */
    private Stream<Route> routes(String name, Backends.Purpose purpose, Login login) {
        Database database = require(name);
        Topology topology = database.topology();
        Backends.Request request = new Backends.Request(database.id(), topology.epoch(), purpose, login);
        return node.cluster().members().stream()
                .filter(member -> member.roundTrip().isPresent()
                        && database.hosts().contains(member.node().name()))
                .sorted(Comparator.comparing(member -> member.roundTrip().orElseThrow()))
                .map(member -> new Route(
                        member.node().name(), topology.isPrimaryOn(member.node().name()), request))
                .filter(route -> route.primary || purpose == Backends.Purpose.READ_ONLY)
                .sorted(Comparator.comparing(Route::primary));
    }

    private void register(Channel channel, Session session) {
        sessions.put(channel, session);
        channel.closeFuture().addListener(_ -> sessions.remove(channel));
        channel.pipeline().addLast(new PasswordRequestFilter(), new CancelKey(bytes -> {
            String key = HexFormat.of().formatHex(bytes);
            cancelKeys.put(key, session.route);
            channel.closeFuture().addListener(_ -> cancelKeys.remove(key));
        }));
    }

    /**
     * Passes a cancellation request to the session's server, and blocks meanwhile. As in PostgreSQL, the client gets no
     * response.
     */
    Handshake.Relay cancel(Channel client, byte[] key) {
        String text = HexFormat.of().formatHex(key);
        Route route = Optional.ofNullable(cancelKeys.get(text))
                .or(() -> lookUp(text))
                .orElseThrow(() -> new PostgresException("no session has this cancellation key"));
        Backends.Request request = new Backends.Request(route.request.database(), 0, Backends.Purpose.CANCEL, null);
        return new Handshake.Relay(
                backends.connect(client, route.host, request),
                Bytes.wrap(Messages.untyped(Handshake.CANCEL_REQUEST, key)),
                false);
    }

    private Optional<Route> lookUp(String key) {
        return lookups.tryAcquire()
                ? findKey
                        .callAll(key, LOOKUP_TIMEOUT)
                        .whenComplete((_, _) -> lookups.release())
                        .join()
                        .values()
                        .stream()
                        .flatMap(Stream::of)
                        .findFirst()
                : Optional.empty();
    }

    @Override
    public synchronized void close() {
        ports.forEach(port -> port.listener.close());
        ports = List.of();
    }
}
