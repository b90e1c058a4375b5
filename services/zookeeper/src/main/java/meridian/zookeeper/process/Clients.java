package meridian.zookeeper.process;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.base.Address;
import meridian.base.AddressBlock;
import meridian.base.Machine;
import meridian.component.RemoteAccess;
import meridian.server.Listener;
import meridian.server.PortConfig;
import meridian.server.Sockets;
import meridian.server.TlsPaths;
import meridian.zookeeper.ServerApi;
import meridian.zookeeper.ZkApi;
import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.ZooKeeperServer;

/** ZooKeeper's client port, on the {@link Listener} of all other ports. Of the superclass it uses the bookkeeping, and no socket or thread. */
final class Clients extends NIOServerCnxnFactory {
    /** Heap per znode, beyond its path and data. */
    private static final int ZNODE_BYTES = 300;

    private static final int SESSIONS_LISTED = 1000;
    private static final int INTERNAL_CONNECTIONS_MAX = 100;

    /** The protocol creates a session, which is a replicated write, before the login. */
    private static final int UNAUTHENTICATED_SESSIONS_MAX = 5000;

    private static final int UNAUTHENTICATED_SESSIONS_PER_HOST = 500;
    private static final Duration UNAUTHENTICATED_SESSION_TTL = Duration.ofMinutes(1);

    final RemoteAccess access;
    final Signer signer;
    final LongAdder requests = new LongAdder();

    /** One-time logins of {@link LocalClient}. */
    final Map<String, Caller> tickets = new ConcurrentHashMap<>();

    private final ServerApi.Launch launch;
    private final ZKDatabase database;
    private final Sockets sockets = Sockets.alone();
    private final Listener internal;
    private final Map<Object, Attempt> unauthenticated = new ConcurrentHashMap<>();
    private volatile Optional<Listener> port = Optional.empty();

    private record Attempt(AddressBlock host, long nanos) {}

    Clients(ServerApi.Launch launch, RemoteAccess access, ZKDatabase database) {
        this.launch = launch;
        this.access = access;
        this.database = database;
        this.signer = new Signer(launch.secret());
        this.maxClientCnxns = 0;
        this.internal = Listener.bind(
                sockets,
                "ZooKeeper's internal port",
                new Address("127.0.0.1", 0),
                Optional.empty(),
                INTERNAL_CONNECTIONS_MAX);
        internal.accept(client -> accept(client, Caller.UNAUTHENTICATED));
        sockets.every(Duration.ofSeconds(1), () -> {
            access.tick();
            closeRevoked();
            unauthenticated
                    .values()
                    .removeIf(each -> Machine.ticker().since(each.nanos).compareTo(UNAUTHENTICATED_SESSION_TTL) > 0);
        });
    }

    synchronized void listen() {
        if (port.isEmpty()) {
            PortConfig config = new PortConfig(Address.parse(launch.listen()), TlsPaths.files(launch.clientTls()));
            port = Optional.of(
                    Listener.bindOrRetry(sockets, "zookeeper", config, launch.connectionsMax(), Machine.disk())
                            .withLogins(() -> access.state().enabled()));
            port.orElseThrow()
                    .accept(client -> accept(
                            client,
                            client.certificateName()
                                    .<Caller>map(Caller.Certified::new)
                                    .orElse(
                                            config.tls().isEmpty()
                                                            || ((InetSocketAddress) client.channel()
                                                                            .remoteAddress())
                                                                    .getAddress()
                                                                    .isLoopbackAddress()
                                                    ? Caller.ANONYMOUS
                                                    : Caller.UNAUTHENTICATED)));
        }
    }

    private void accept(Listener.Client client, Caller caller) {
        running()
                .ifPresentOrElse(
                        server -> {
                            Connection connection =
                                    new Connection(this, server, client.channel(), new Gate(this, client, caller));
                            cnxns.add(connection);
                            client.channel().closeFuture().addListener(_ -> cnxns.remove(connection));
                            client.channel().pipeline().addLast(connection.reader());
                        },
                        client.channel()::close);
    }

    /** There is a new one after each election. */
    Optional<ZooKeeperServer> running() {
        return Optional.ofNullable(getZooKeeperServer()).filter(ZooKeeperServer::isRunning);
    }

    Address internalAddress() {
        return internal.address();
    }

    String bindError() {
        return port.flatMap(Listener::bindError).orElse("");
    }

    /** Counts a session until {@link #authenticated}, or for a minute. */
    boolean admitsUnauthenticated(Object attempt, InetAddress address) {
        AddressBlock host = AddressBlock.of(address);
        boolean admitted = unauthenticated.size() < UNAUTHENTICATED_SESSIONS_MAX
                && unauthenticated.values().stream()
                                .filter(each -> each.host.equals(host))
                                .count()
                        < UNAUTHENTICATED_SESSIONS_PER_HOST;
        if (admitted) {
            unauthenticated.put(attempt, new Attempt(host, Machine.ticker().nanos()));
        }
        return admitted;
    }

    void authenticated(Object attempt) {
        unauthenticated.remove(attempt);
    }

    /** A tree that outgrew the heap would stop the server at each start. */
    double usage() {
        return (database.getDataTree().cachedApproximateDataSize()
                        + (double) ZNODE_BYTES * database.getNodeCount()
                        + (double) WriteLimits.ACL_BYTES_MAX * database.getAclSize())
                * 4
                / Runtime.getRuntime().maxMemory();
    }

    Set<String> ephemerals(ServerCnxn connection) {
        return database.getEphemerals(connection.getSessionId());
    }

    private Stream<Connection> connections() {
        return cnxns.stream().map(Connection.class::cast);
    }

    void closeRevoked() {
        connections().forEach(Connection::closeIfRevoked);
    }

    ZkApi.Session[] sessions() {
        return connections()
                .filter(each -> each.getSessionId() != 0 && !each.gate.isInternal())
                .limit(SESSIONS_LISTED)
                .map(each -> new ZkApi.Session(
                        each.getSessionIdHex(),
                        launch.node(),
                        each.gate.user(),
                        each.getHostAddress(),
                        each.getSessionTimeout(),
                        ephemerals(each).size(),
                        each.getPacketsReceived()))
                .toArray(ZkApi.Session[]::new);
    }

    @Override
    public void start() {}

    @Override
    public void shutdown() {
        closeAll(ServerCnxn.DisconnectReason.SERVER_SHUTDOWN);
    }

    /** Closes the ports for good. ZooKeeper calls {@link #shutdown} for connections only. */
    void close() {
        sockets.close();
    }

    @Override
    public InetSocketAddress getLocalAddress() {
        return InetSocketAddress.createUnresolved(Address.parse(launch.listen()).host(), getLocalPort());
    }

    @Override
    public int getLocalPort() {
        return Address.parse(launch.listen()).port();
    }
}
