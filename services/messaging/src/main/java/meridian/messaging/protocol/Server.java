package meridian.messaging.protocol;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.base.Address;
import meridian.cluster.Site;
import meridian.component.AccessControl;
import meridian.messaging.route.Broker;
import meridian.messaging.route.Subject;
import meridian.server.ConnectionBuffers;
import meridian.server.Json;
import meridian.server.Listener;
import meridian.server.TlsFiles;

/** The connections of this node's clients. */
public final class Server {
    /** Clients choose their features by it. */
    private static final String NATS_VERSION = "2.9.10";

    private static final int LOGIN_SECONDS = 10;
    private static final int UNAUTHENTICATED_BYTES = 2 << 20;
    private static final int LAME_DUCK_STEPS = 10;

    final Broker broker;
    final Parser parser;
    final Admission admission;
    final OutputMemory outputMemory;
    final byte[] scratch = new byte[OutputMemory.BUFFER_BYTES + Subject.LENGTH_MAX];
    private final ConnectionBuffers inputs;
    private final ConnectionBuffers unauthenticatedInputs = new ConnectionBuffers(UNAUTHENTICATED_BYTES);
    private final Set<Connection> connections = new LinkedHashSet<>();
    private final String id;
    private List<Address> others = List.of();
    private AccessControl.Version access;
    private boolean lameDuck;
    private long arrivals;

    /** @param timeout closes it unless it logs in */
    record Arrival(Listener.Client client, long id, Address address, boolean websocket, Future<?> timeout) {}

    /** @param backedUp whether the queues to other nodes are */
    public Server(Broker broker, BooleanSupplier backedUp) {
        this.admission = new Admission(backedUp);
        this.broker = broker;
        this.parser = new Parser(broker.config().payloadMax());
        this.outputMemory = new OutputMemory(broker.config().outputBytes());
        this.inputs = new ConnectionBuffers(broker.config().inputBytes());
        this.id = "N" + broker.randomId();
        this.access = broker.node().access().version();
    }

    /** @param ready is called for each client, which waits for its result */
    public void accept(Listener listener, boolean websocket, Supplier<CompletableFuture<?>> ready) {
        listener.acceptBeforeTls(client -> {
            Channel channel = client.channel();
            InetSocketAddress from = (InetSocketAddress) channel.remoteAddress();
            Arrival arrival = new Arrival(
                    client,
                    ++arrivals,
                    new Address(from.getAddress().getHostAddress(), from.getPort()),
                    websocket,
                    channel.eventLoop().schedule(() -> timeOut(channel), LOGIN_SECONDS, TimeUnit.SECONDS));
            channel.closeFuture().addListener(_ -> arrival.timeout.cancel(false));
            channel.config().setAutoRead(false).setRecvByteBufAllocator(admission);
            ready.get().thenRun(() -> greet(listener, arrival));
        });
    }

    private static void timeOut(Channel channel) {
        Optional.ofNullable(channel.pipeline().get(Connection.class))
                .ifPresentOrElse(each -> each.fail("Authentication Timeout"), channel::close);
    }

    /** Over TCP the first {@code INFO} precedes the TLS handshake. */
    private void greet(Listener listener, Arrival arrival) {
        Channel channel = arrival.client.channel();
        if (lameDuck || !channel.isActive()) {
            channel.close();
            return;
        }
        Runnable sendInfo = () -> channel.writeAndFlush(
                Unpooled.copiedBuffer(info(arrival, false) + "\r\n", StandardCharsets.ISO_8859_1));
        if (arrival.websocket) {
            listener.startTls(
                    arrival.client,
                    secured -> WebSocketUpgrade.install(this, channel, () -> {
                        sendInfo.run();
                        open(arrival, secured);
                    }));
        } else {
            sendInfo.run();
            listener.startTls(arrival.client, secured -> open(arrival, secured));
        }
        channel.config().setAutoRead(true);
    }

    private void open(Arrival arrival, Listener.Client secured) {
        if (secured.channel().isActive()) {
            Connection connection = new Connection(this, arrival, secured.certificateName());
            connections.add(connection);
            secured.channel().pipeline().addLast(connection);
        }
    }

    /** A port without TLS is on loopback, or the operator has allowed it. */
    Caller anonymous(Arrival arrival) {
        return arrival.address.isLoopback() || broker.config().port().tls().isEmpty()
                ? Caller.ANONYMOUS
                : Caller.UNAUTHENTICATED;
    }

    boolean hasClusterInfo() {
        return lameDuck || !others.isEmpty();
    }

    String info(Arrival arrival, boolean authenticated) {
        Optional<TlsFiles> tls = broker.config().port().tls().filter(_ -> !arrival.websocket);
        int offset = arrival.websocket ? 1 : 0;
        boolean loginRequired = !new Rights(broker, anonymous(arrival)).mayConnect();
        Site self = broker.node().cluster().self();
        ObjectNode info = Json.object()
                .put("server_id", id)
                .put("server_name", self.node().name())
                .put("cluster", self.region())
                .put("version", NATS_VERSION)
                .put("go", "")
                .put("proto", 1)
                .put("host", broker.config().port().listen().host())
                .put("port", broker.advertised().port() + offset)
                .put("headers", true)
                .put("max_payload", broker.config().payloadMax())
                .put("client_id", arrival.id)
                .put("client_ip", arrival.address.host())
                .put("auth_required", loginRequired)
                .put("tls_required", tls.isPresent())
                .put("tls_verify", tls.flatMap(TlsFiles::authorities).isPresent())
                .put("ldm", lameDuck);
        if ((authenticated || !loginRequired) && !others.isEmpty()) {
            Stream.concat(Stream.of(broker.advertised()).filter(_ -> !lameDuck), others.stream())
                    .map(each -> new Address(each.host(), each.port() + offset).toString())
                    .forEach(info.putArray("connect_urls")::add);
        }
        return "INFO " + info;
    }

    /** @param leaving whether this node stops, or is drained */
    public void update(List<Address> otherNodes, boolean leaving) {
        if (leaving && !lameDuck) {
            disconnectGradually(LAME_DUCK_STEPS);
        }
        if (!otherNodes.equals(others) || leaving != lameDuck) {
            others = otherNodes;
            lameDuck = leaving;
            forEach(Connection::updateInfo);
        }
    }

    /** In the first half of the time, clients can leave by themselves. */
    private void disconnectGradually(int stepsLeft) {
        broker.flow()
                .loop()
                .schedule(
                        () -> {
                            if (lameDuck) {
                                int share = stepsLeft > LAME_DUCK_STEPS / 2
                                        ? 0
                                        : Math.ceilDiv(connections.size(), stepsLeft);
                                connections.stream().limit(share).toList().forEach(Connection::close);
                                disconnectGradually(Math.max(1, stepsLeft - 1));
                            }
                        },
                        broker.config().lameDuck().toNanos() / LAME_DUCK_STEPS,
                        TimeUnit.NANOSECONDS);
    }

    /** Called once a second. */
    public void checkTimeouts() {
        reauthorize();
        forEach(Connection::checkTimeouts);
    }

    public void reauthorize() {
        AccessControl.Version before = access;
        access = broker.node().access().version();
        if (!access.equals(before)) {
            forEach(Connection::reauthorize);
        }
    }

    private void forEach(Consumer<Connection> action) {
        List.copyOf(connections).forEach(action);
    }

    /** Hands all it can to the kernel, and then disconnects those that are furthest behind. */
    void freeOutputMemory() {
        forEach(each -> each.output.flush());
        connections.stream()
                .filter(each -> each.output.isBehind())
                .sorted(Comparator.comparingLong(each -> -each.output.pending()))
                .toList()
                .stream()
                .takeWhile(_ -> outputMemory.isExceeded())
                .forEach(Connection::evict);
    }

    /** Unauthenticated clients have their own budget, so that they cannot displace the others. */
    void holdInput(Channel channel, long bytes, boolean authenticated) {
        (authenticated ? inputs : unauthenticatedInputs).hold(channel, bytes);
    }

    void releaseInput(Channel channel) {
        inputs.hold(channel, 0);
        unauthenticatedInputs.hold(channel, 0);
    }

    void closed(Connection connection) {
        connections.remove(connection);
    }

    public int connections() {
        return connections.size();
    }

    public Stream<ClientStatus> clients() {
        return connections.stream().map(Connection::status);
    }
}
