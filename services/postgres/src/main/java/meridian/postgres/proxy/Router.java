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
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Poll;
import meridian.cluster.ClusterMember;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import meridian.postgres.catalog.Catalog;
import meridian.postgres.catalog.Database;
import meridian.postgres.failover.Topology;
import meridian.postgres.server.Login;
import meridian.postgres.server.Messages;
import meridian.postgres.server.PostgresException;

/** Connects the clients of this node to servers and pools, and keeps track of their sessions. Methods that connect or look up block. */
public final class Router {
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration CLIENTS_TIMEOUT = Duration.ofSeconds(1);
    private static final int LOOKUPS_MAX = 32;

    private final NodeContext node;
    private final Catalog catalog;
    private final Backends backends;
    private final Map<Channel, Session> sessions = new ConcurrentHashMap<>();
    private final Map<String, Session> byCancelKey = new ConcurrentHashMap<>();
    private final Rpc<String, Route[]> findKey;
    private final Rpc<String, Client[]> listClients;
    private final Semaphore lookups = new Semaphore(LOOKUPS_MAX);

    private record Route(String host, boolean primary, Backends.Request request) {}

    private record Session(Target target, Route route) {}

    /**
     * What a client may connect to.
     *
     * @param address of the client, for the list of sessions
     * @param isAllowed false once the user's rights differ from the login's
     */
    record Target(
            Handshake.Hello hello, String address, Destination destination, Login login, BooleanSupplier isAllowed) {}

    /** The client of the server's process with this id on that host. */
    public record Client(String host, int pid, String address) {}

    public Router(NodeContext node, Catalog catalog, Backends backends) {
        this.node = node;
        this.catalog = catalog;
        this.backends = backends;
        this.findKey = node.cluster()
                .rpc(
                        Rpc.Spec.of("postgres-cancel-key", String.class, Route[].class),
                        key -> Optional.ofNullable(byCancelKey.get(key)).stream()
                                .map(Session::route)
                                .toArray(Route[]::new));
        this.listClients =
                node.cluster().rpc(Rpc.Spec.bulk("postgres-clients", String.class, Client[].class), this::localClients);
    }

    /** Closes connections to deposed primaries, and those whose user's rights have changed. */
    void closeOutdated() {
        // Sessions first: none of them is newer than the rows.
        List<Session> open = List.copyOf(sessions.values());
        Map<String, Database> databases = catalog.all().stream().collect(Collectors.toMap(Database::id, each -> each));
        for (Session session : open) {
            Backends.Request request = session.route.request;
            Database database = databases.get(request.database());
            if (database == null
                    || (session.route.primary && database.topology().epoch() > request.epoch())
                    || !session.target.isAllowed.getAsBoolean()) {
                // Before the TLS handler, which would wait for a client that does not read.
                Optional.ofNullable(session.target
                                .hello
                                .client()
                                .channel()
                                .pipeline()
                                .firstContext())
                        .ifPresent(ChannelHandlerContext::close);
            }
        }
    }

    Database require(String server) {
        return catalog.find(server)
                .orElseThrow(() -> SqlState.UNKNOWN_DATABASE.because("database \"" + server + "\" does not exist"));
    }

    /** @param timeout how long it waits for a failover */
    Handshake.Relay toServer(Target target, Duration timeout) {
        Handshake.Hello hello = target.hello;
        Map<String, String> parameters = new LinkedHashMap<>(hello.parameters());
        parameters.putAll(Map.of("user", target.login.role(), "database", target.destination.database()));
        if (hello.purpose() == Backends.Purpose.READ_ONLY) {
            parameters.put("default_transaction_read_only", "on");
        }
        return new Handshake.Relay(
                connect(target, timeout, () -> routes(target)),
                Bytes.wrap(Messages.login(
                        hello.version(),
                        parameters,
                        require(target.destination.server()).password())),
                parameters.containsKey("replication") && target.login.rights() != Login.Rights.SUPERUSER);
    }

    /** @param startup the first messages for this node's pool */
    Handshake.Relay toPool(Target target, Duration timeout, byte[] startup) {
        Route route = new Route(
                node.links().self().name(),
                false,
                new Backends.Request(require(target.destination.server()).id(), 0, Backends.Purpose.POOL, null));
        return new Handshake.Relay(connect(target, timeout, () -> Stream.of(route)), Bytes.wrap(startup), false);
    }

    private ChannelHandler connect(Target target, Duration timeout, Supplier<Stream<Route>> routes) {
        Channel channel = target.hello.client().channel();
        Attempts attempts = new Attempts(channel);
        Poll.until(timeout, () -> !channel.isOpen() || routes.get().anyMatch(attempts::succeeds));
        Map.Entry<Route, ChannelHandler> connected =
                attempts.connected.orElseThrow(() -> SqlState.CANNOT_CONNECT_NOW.because(
                        "database \"" + target.destination + "\" is unavailable: " + attempts.error));
        register(channel, new Session(target, connected.getKey()));
        return connected.getValue();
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

    /** Returns the servers to try. For reads the nearest standby comes first, and the primary last. */
    private Stream<Route> routes(Target target) {
        Database database = require(target.destination.server());
        Topology topology = database.topology();
        Backends.Purpose purpose = target.hello.purpose();
        Backends.Request request = new Backends.Request(database.id(), topology.epoch(), purpose, target.login);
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
            byCancelKey.put(key, session);
            channel.closeFuture().addListener(_ -> byCancelKey.remove(key));
        }));
    }

    /** Passes a cancellation request to the session's server or pool. As in PostgreSQL, the client gets no response. */
    Handshake.Relay cancel(Channel client, byte[] key) {
        String text = HexFormat.of().formatHex(key);
        Route route = Optional.ofNullable(byCancelKey.get(text))
                .map(Session::route)
                .or(() -> lookUp(text))
                .orElseThrow(() -> new PostgresException("no session has this cancellation key"));
        Backends.Request request = route.request.purpose() == Backends.Purpose.POOL
                ? route.request
                : new Backends.Request(route.request.database(), 0, Backends.Purpose.CANCEL, null);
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

    /** Returns the clients of a database's servers, from all nodes that respond. The servers see only a Unix socket. */
    public List<Client> clients(Database database) {
        return PostgresException.await(listClients.callEach(
                        node.cluster().nodes(ClusterMember::isAlive), database.id(), CLIENTS_TIMEOUT))
                .values()
                .stream()
                .flatMap(Stream::of)
                .toList();
    }

    /** A server's cancellation key begins with the id of the session's process. */
    private Client[] localClients(String database) {
        return byCancelKey.entrySet().stream()
                .filter(each -> each.getValue().route.request.database().equals(database)
                        && each.getValue().route.request.purpose() != Backends.Purpose.POOL)
                .map(each -> new Client(
                        each.getValue().route.host,
                        HexFormat.fromHexDigits(each.getKey(), 0, 2 * Integer.BYTES),
                        each.getValue().target.address))
                .toArray(Client[]::new);
    }
}
