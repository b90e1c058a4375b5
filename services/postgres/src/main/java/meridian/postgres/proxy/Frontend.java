package meridian.postgres.proxy;

import io.netty.channel.Channel;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.access.Caller;
import meridian.base.Formats;
import meridian.component.LinkServer;
import meridian.component.NodeContext;
import meridian.postgres.catalog.Catalog;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.PostgresConfig;
import meridian.postgres.server.Login;
import meridian.server.EventLoops;
import meridian.server.Listener;
import meridian.server.PortConfig;
import meridian.server.Refusal;

/** The read-write port and the read-only port. The database's name in a client's startup message selects the {@link Destination}. */
public final class Frontend implements Handshake.Acceptor, LinkServer, AutoCloseable {
    /** A new connection waits for a failover to finish. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(8);

    private final NodeContext node;
    private final PostgresConfig config;
    private final Catalog catalog;
    private final Router router;
    private final Pools pools;
    private final Servers servers;
    private final Logins logins;
    private final AtomicInteger linkConnections = new AtomicInteger();
    private List<Listener> ports = List.of();

    /** The databases within the servers. The methods block. */
    public interface Servers {
        /** Returns those of the servers that have the database, as far as they respond. */
        List<String> holders(List<String> servers, String database);

        /** Creates the server and the database in it, unless they exist. */
        void ensure(String server, String database);
    }

    public Frontend(
            NodeContext node, PostgresConfig config, Catalog catalog, Router router, Pools pools, Servers servers) {
        this.node = node;
        this.config = config;
        this.catalog = catalog;
        this.router = router;
        this.pools = pools;
        this.servers = servers;
        this.logins = new Logins(node, config.port());
    }

    public synchronized int connections() {
        return ports.stream().mapToInt(Listener::connections).sum() + linkConnections.get();
    }

    public synchronized Optional<String> bindError() {
        return ports.stream().flatMap(port -> port.bindError().stream()).findFirst();
    }

    /** Listens while there is a database or a client may create one, and closes the connections that are outdated. */
    public synchronized void update() {
        if (catalog.all().isEmpty() && !config.createOnConnect()) {
            close();
        } else if (ports.isEmpty()) {
            ports = List.of(
                    listen(config.port(), Backends.Purpose.READ_WRITE),
                    listen(config.readOnlyPort(), Backends.Purpose.READ_ONLY));
        }
        router.closeOutdated();
    }

    private Listener listen(PortConfig address, Backends.Purpose purpose) {
        Listener listener = node.listeners().bind(address, config.connectionsMax());
        Handshake.Port port = new Handshake.Port(purpose, address.tls().map(_ -> listener));
        listener.acceptBeforeTls(client -> port.serve(client, this));
        return listener;
    }

    @Override
    public EventLoops loops() {
        return node.loops();
    }

    @Override
    public void serve(Listener.Client client, LinkServer.Link link) {
        linkConnections.incrementAndGet();
        client.channel().closeFuture().addListener(_ -> linkConnections.decrementAndGet());
        new Handshake.Port(Backends.Purpose.READ_WRITE, Optional.empty()).serve(client, new LinkAcceptor(link));
    }

    /** Replaces the user of a link's clients, and keeps them within its server. */
    private final class LinkAcceptor implements Handshake.Acceptor {
        private final LinkServer.Link link;

        LinkAcceptor(LinkServer.Link link) {
            this.link = link;
        }

        @Override
        public boolean needsPassword(Handshake.Hello hello) {
            return false;
        }

        @Override
        public Handshake.Relay connect(Handshake.Hello hello, Optional<String> password) {
            Map<String, String> parameters = new LinkedHashMap<>(hello.parameters());
            parameters.put("user", Caller.nameOf(link.caller()));
            String server = link.resource();
            boolean isMain =
                    hello.database().equals(link.alias()) || hello.database().equals(server);
            parameters.put("database", isMain ? server : server + "." + hello.database());
            return connectAs(
                    new Handshake.Hello(hello.client(), hello.purpose(), hello.version(), parameters), link.caller());
        }

        @Override
        public Handshake.Relay cancel(Channel client, byte[] key) {
            return router.cancel(client, key);
        }
    }

    @Override
    public boolean needsPassword(Handshake.Hello hello) {
        return logins.needsPassword(hello);
    }

    @Override
    public Handshake.Relay connect(Handshake.Hello hello, Optional<String> password) {
        return connectAs(hello, logins.authenticate(hello, password));
    }

    private Handshake.Relay connectAs(Handshake.Hello hello, Caller caller) {
        boolean isPooled = hello.database().endsWith(Destination.POOLER);
        Destination destination = resolve(
                hello,
                caller,
                hello.database()
                        .substring(0, hello.database().length() - (isPooled ? Destination.POOLER.length() : 0)));
        Login login = logins.authorize(hello, caller, destination.server());
        hello.client().slot().requested();
        Router.Target target = new Router.Target(
                hello,
                hello.address().getHostAddress(),
                destination,
                login,
                () -> logins.current(hello, caller, destination.server()).equals(login));
        if (!isPooled) {
            return router.toServer(target, CONNECT_TIMEOUT);
        }
        SqlState.UNKNOWN_DATABASE.unless(
                hello.purpose() == Backends.Purpose.READ_WRITE
                        && !hello.parameters().containsKey("replication"),
                "the pool serves neither the read-only port nor replication: connect to \"" + destination + "\"");
        return router.toPool(
                target,
                CONNECT_TIMEOUT,
                pools.of(router.require(destination.server()), router).startup(target));
    }

    private Destination resolve(Handshake.Hello hello, Caller caller, String name) {
        List<Destination> found = candidates(hello, caller, name);
        if (found.isEmpty()) {
            // The database or the grant may be a moment old.
            node.access().catchUp().join();
            found = candidates(hello, caller, name);
        }
        if (config.createOnConnect() && (found.isEmpty() || Destination.BUILT_IN.contains(name))) {
            return found.isEmpty() ? create(hello, caller, name) : found.getFirst();
        }
        if (found.isEmpty()) {
            if (permitted(hello, caller, Login.Rights.READ).isEmpty()) {
                logins.authorize(hello, caller, name);
            }
            // Frameworks create a database when they get this error.
            throw SqlState.UNKNOWN_DATABASE.because("database \"" + name + "\" does not exist"
                    + (logins.current(hello, caller, name).rights() == Login.Rights.NONE
                            ? ", or the user has no grant on it"
                            : ""));
        }
        SqlState.UNKNOWN_DATABASE.unless(
                found.size() == 1,
                "\"" + name + "\" is ambiguous: connect to "
                        + Formats.either(
                                found.stream().map(Destination::toString).toList()));
        return checked(hello, caller, name, found.getFirst());
    }

    private Destination checked(Handshake.Hello hello, Caller caller, String name, Destination found) {
        Login.Rights rights = logins.current(hello, caller, found.server()).rights();
        // The admin of any server can create a database with the name that a superuser is going to use.
        SqlState.UNKNOWN_DATABASE.unless(
                rights != Login.Rights.SUPERUSER
                        || name.equals(found.toString())
                        || permitted(hello, caller, Login.Rights.READ).size() == 1,
                "a superuser has to name the server too: connect to " + found);
        if (config.createOnConnect()
                && rights.compareTo(Login.Rights.ADMIN) >= 0
                && found.database().equals(found.server())
                && servers.holders(List.of(found.server()), found.database()).isEmpty()) {
            // It was dropped in SQL, or its server is still starting.
            ensure(hello, found);
        }
        return found;
    }

    private List<Destination> candidates(Handshake.Hello hello, Caller caller, String name) {
        return Destination.candidates(
                name,
                logins.current(hello, caller, name).role(),
                permitted(hello, caller, Login.Rights.READ),
                servers::holders);
    }

    private List<String> permitted(Handshake.Hello hello, Caller caller, Login.Rights least) {
        return catalog.all().stream()
                .map(Database::name)
                .filter(name -> logins.current(hello, caller, name).rights().compareTo(least) >= 0)
                .toList();
    }

    /** Creates the database in the first server of which the user is an admin, or else in a new server. */
    private Destination create(Handshake.Hello hello, Caller caller, String name) {
        List<String> administered = permitted(hello, caller, Login.Rights.ADMIN);
        String server = administered.isEmpty()
                ? name.matches(Database.NAME) ? name : Login.OPEN.role()
                : administered.getFirst();
        SqlState.INSUFFICIENT_PRIVILEGE.unless(
                logins.authorize(hello, caller, server).rights().compareTo(Login.Rights.ADMIN) >= 0,
                "permission denied to create database \"" + name + "\"");
        return ensure(hello, new Destination(server, name));
    }

    private Destination ensure(Handshake.Hello hello, Destination wanted) {
        hello.client().slot().requested();
        try {
            servers.ensure(wanted.server(), wanted.database());
            return wanted;
        } catch (Refusal e) {
            throw SqlState.UNKNOWN_DATABASE.because("failed to create database \"" + wanted + "\": " + e.getMessage());
        }
    }

    @Override
    public Handshake.Relay cancel(Channel client, byte[] key) {
        return router.cancel(client, key);
    }

    @Override
    public synchronized void close() {
        ports.forEach(Listener::close);
        ports = List.of();
    }
}
