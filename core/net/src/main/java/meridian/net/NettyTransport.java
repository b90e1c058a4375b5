package meridian.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.base.Randomness;
import meridian.base.Ticker;
import meridian.net.TransportException.Delivery;
import meridian.net.WarningLimiter.Cause;
import meridian.server.Sockets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The transport over TCP, on Netty's event loops. */
public final class NettyTransport implements Transport {
    private static final Logger LOG = LoggerFactory.getLogger(NettyTransport.class);

    private static final long CLOSING_SECONDS_MAX = 5;
    private static final Duration DUPLICATE_CHECK_MAX = Duration.ofSeconds(1);

    private final LinkContext context;
    private final Peers peers;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final AtomicInteger handshakes = new AtomicInteger();
    private final List<Runnable> shapeListeners = new CopyOnWriteArrayList<>();
    private final Channel listener;
    private final Address address;

    /** A second process that has dialled under the id of a connected peer, and was refused at that time of the ticker. */
    public record Clone(NodeId node, String host, long nanos) {}

    private NettyTransport(TransportConfig config, Ticker ticker, Randomness randomness, SocketSetup wire) {
        this.context = new LinkContext(
                config,
                randomness.nextLong(),
                new AtomicLong(NO_CLUSTER_ID),
                ticker,
                randomness,
                new Services(),
                new WarningLimiter(ticker),
                wire,
                new Beacons(config.self()),
                new ConcurrentHashMap<>(),
                new AtomicLong(),
                new CopyOnWriteArrayList<>(),
                new CopyOnWriteArrayList<>(),
                new CompletableFuture<>(),
                new ConcurrentHashMap<>());
        this.peers = new Peers(context);
        this.listener = wire.listen(config.listen(), this::welcome);
        int port = ((InetSocketAddress) listener.localAddress()).getPort();
        this.address = new Address(config.listen().host(), port);
    }

    /**
     * Listens from now on.
     *
     * @throws IllegalArgumentException if the TLS files are not usable
     * @throws java.io.UncheckedIOException if the address is not free
     */
    public static NettyTransport start(TransportConfig config, Ticker ticker, Randomness randomness) {
        return start(Sockets.alone(), config, ticker, randomness);
    }

    /**
     * As above.
     *
     * @param sockets closed with it
     */
    public static NettyTransport start(Sockets sockets, TransportConfig config, Ticker ticker, Randomness randomness) {
        SocketSetup wire = wire(sockets, config);
        try {
            NettyTransport transport = new NettyTransport(config, ticker, randomness, wire);
            transport.context.beacons().listen(sockets, transport.listener.localAddress(), transport.peers::beaconFrom);
            LOG.info(
                    "Node {} of cluster '{}' is listening for peers on {}{}",
                    config.self(),
                    config.cluster(),
                    transport.address,
                    wire.isEncrypted() ? " with TLS" : "");
            return transport;
        } catch (RuntimeException e) {
            wire.close();
            throw e;
        }
    }

    private static SocketSetup wire(Sockets sockets, TransportConfig config) {
        try {
            return new SocketSetup(config, sockets);
        } catch (IllegalArgumentException e) {
            sockets.close();
            throw e;
        }
    }

    @Override
    public NodeId self() {
        return context.config().self();
    }

    @Override
    public Address address() {
        return address;
    }

    @Override
    public void setClusterId(long id) {
        context.clusterId().set(id);
        peers.all().forEach(link -> link.run(link.connector()::closeIfRejected));
    }

    @Override
    public void serve(Service service, Handler handler) {
        context.services().serve(service, handler);
    }

    @Override
    public void meet(NodeId peer, Address whereTo) {
        if (peer.equals(self())) {
            throw new IllegalArgumentException("node " + peer + " cannot be its own peer");
        }
        peers.meet(peer, whereTo);
    }

    @Override
    public void suggest(NodeId peer, Address whereTo) {
        peers.find(peer).ifPresent(link -> link.run(() -> link.connector().suggest(whereTo)));
    }

    /** Completes with a peer that has refused this node, because the cluster has continued without it. */
    public CompletableFuture<NodeId> fencedBy() {
        return context.fencedBy().copy();
    }

    /** Returns the last clone of each peer that has had one. */
    public List<Clone> clones() {
        return List.copyOf(context.clones().values());
    }

    @Override
    public void forget(NodeId peer) {
        peers.forget(peer, "node " + self() + " has forgotten the peer");
    }

    @Override
    public CompletableFuture<byte[]> call(NodeId peer, Service service, byte[] request, Duration timeout) {
        Optional<Link> link = peers.find(peer);
        return link.isPresent()
                ? link.get().call(service, request, timeout)
                : CompletableFuture.failedFuture(
                        Call.failure(Delivery.NONE, peer, service, "node " + self() + " has not met this peer"));
    }

    @Override
    public List<LinkStatus> links() {
        return peers.met();
    }

    @Override
    public List<NodeId> connected() {
        return peers.all().stream()
                .filter(link -> link.connector().isConnected())
                .map(Link::peer)
                .toList();
    }

    @Override
    public Runnable onDisconnect(Runnable listener) {
        context.disconnectListeners().add(listener);
        return () -> context.disconnectListeners().remove(listener);
    }

    /**
     * Asks the registered peers whether another process is connected to them under this node's id. Returns when one has accepted this
     * process or none could be reached, and after a second at the latest.
     *
     * @return completes, then or at any later time, with a peer that has refused this process for that reason
     */
    public CompletableFuture<NodeId> watchForDuplicate() throws InterruptedException {
        CompletableFuture<NodeId> witness = new CompletableFuture<>();
        context.duplicateListeners().add(witness::complete);
        List<Link> met = links().stream()
                .flatMap(status -> peers.find(status.peer()).stream())
                .toList();
        BlockingQueue<Boolean> connected = new LinkedBlockingQueue<>();
        met.forEach(link -> link.run(() -> link.connector().tryToConnect().thenAccept(connected::add)));
        long start = context.ticker().nanos();
        for (int ended = 0; ended < met.size(); ended++) {
            Duration left = DUPLICATE_CHECK_MAX.minus(context.ticker().since(start));
            if (!Boolean.FALSE.equals(connected.poll(left.toNanos(), TimeUnit.NANOSECONDS))) {
                break;
            }
        }
        return witness;
    }

    /**
     * Shapes this node's outbound traffic to a peer, for tests and demos. When a cut heals, the link reconnects and
     * in-flight calls fail, as after a real partition.
     *
     * @throws IllegalStateException if the configuration does not allow it
     */
    public void shape(NodeId to, LinkShape shape) {
        if (!context.config().shapingAllowed()) {
            throw new IllegalStateException("cannot shape the link to " + to
                    + ": it is not allowed here; set net.shaping-allowed, in tests only");
        }
        LinkShape before = context.shapes().put(to, shape);
        if (before != null && before.cut() && !shape.cut()) {
            peers.find(to).ifPresent(link -> link.run(link.connector()::healed));
        }
        shapeListeners.forEach(Runnable::run);
    }

    public boolean isShapingAllowed() {
        return context.config().shapingAllowed();
    }

    /** For connections between nodes that do not use the transport. {@link #shape} returns after the listener, which may block. */
    public void onShape(Runnable shapeListener) {
        shapeListeners.add(shapeListener);
    }

    /** Blocks until everything is closed, so it must not be called on an event loop. */
    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        listener.close();
        String reason = "node " + self() + " closes its transport";
        CompletableFuture.allOf(
                        peers.all().stream().map(link -> link.retire(reason)).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, CLOSING_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
        context.wire().close();
    }

    /** Chooses the handler of a new connection; rejects it if too many handshakes are pending. */
    private ChannelHandler welcome(Channel channel) {
        int open = handshakes.incrementAndGet();
        if (open > context.limits().handshakesMax()) {
            handshakes.decrementAndGet();
            String reason = context.limits().handshakes().exceeded(open);
            context.complaints().warn(Cause.TOO_MANY_HANDSHAKES, InboundHandshake.host(channel), reason);
            channel.close();
            return new ChannelInboundHandlerAdapter();
        }
        return new InboundHandshake(context, peers, channel, handshakes::decrementAndGet);
    }
}
