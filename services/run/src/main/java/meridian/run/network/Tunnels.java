package meridian.run.network;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.base.Randomness;
import meridian.net.Service;
import meridian.net.Transport;
import meridian.server.PrivateNetwork.Protocol;
import meridian.server.Refusal;
import meridian.server.Sockets;
import meridian.server.Tasks;

/**
 * Carries connections and datagrams to the instances on other nodes, over the transport between nodes. So they are encrypted
 * with it, and share its simulated delays and cuts. Each {@link Tunnel} has one end on each node. No method blocks.
 */
final class Tunnels {
    private static final Service SERVICE = Service.named("run-tunnel", Service.Lane.BULK);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(3);

    /** A node notices by this time that the other end of an idle tunnel is gone. */
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(30);

    /** The tunnels to one node share the link with replication, and must not fill its queue. */
    private static final int UNCONFIRMED_BYTES_MAX = 4 << 20;

    private static final int MESSAGE_WEIGHT_MIN = 2 << 10;

    /** Each takes a file descriptor or two. */
    private static final int TUNNELS_MAX = 16_384;

    private static final byte[] CONFIRMED = new byte[0];

    /** The bytes that all tunnels have received, and that their sockets have not taken yet. */
    final AtomicLong backlog = new AtomicLong();

    private final Transport links;
    private final Sockets sockets;
    private final Randomness randomness;
    private final BiFunction<Address, Protocol, Optional<InetSocketAddress>> local;
    private final Map<Key, Tunnel> open = new ConcurrentHashMap<>();
    private final Map<NodeId, Outbox> outboxes = new ConcurrentHashMap<>();

    record Key(NodeId peer, long id) {}

    /** A message has the position of its type in this list. */
    private static final List<MessageType> TYPES = List.of(MessageType.values());

    enum MessageType {
        OPEN_TCP,
        OPEN_UDP,
        DATA,
        /** The receiver may send so many more bytes. */
        CREDIT,
        /** The sender's socket has no more input. */
        END,
        CLOSE
    }

    /** @param local finds an instance of this node */
    Tunnels(
            Transport links,
            Sockets sockets,
            Randomness randomness,
            BiFunction<Address, Protocol, Optional<InetSocketAddress>> local) {
        this.links = links;
        this.sockets = sockets;
        this.randomness = randomness;
        this.local = local;
        links.serve(SERVICE, this::receive);
    }

    /** Closes the tunnels to nodes that are not connected. What they had in flight may be lost. */
    void closeDisconnected() {
        List<NodeId> connected = links.connected();
        open.forEach((key, tunnel) -> {
            if (!connected.contains(key.peer)) {
                tunnel.abort();
            }
        });
    }

    /** Connects to an instance on another node, and returns a local address that accepts one client for it. */
    CompletableFuture<InetSocketAddress> open(NodeId peer, Address address, Protocol protocol) {
        if (open.size() >= TUNNELS_MAX) {
            return CompletableFuture.failedFuture(new ConnectException("this node has too many tunnels"));
        }
        EventLoop loop = sockets.loops().current();
        Key key = new Key(peer, randomness.nextLong());
        Tunnel tunnel = register(key, loop, protocol);
        MessageType type = protocol == Protocol.TCP ? MessageType.OPEN_TCP : MessageType.OPEN_UDP;
        byte[] request = encode(type, key.id, 0, Bytes.utf8(address.toString()).array());
        CompletableFuture<InetSocketAddress> entrance = new CompletableFuture<>();
        links.call(peer, SERVICE, request, OPEN_TIMEOUT).whenComplete((_, failure) -> {
            if (failure != null) {
                entrance.completeExceptionally(new ConnectException(Tasks.messageOf(failure)));
                return;
            }
            ChannelFuture bound = protocol == Protocol.TCP ? acceptOne(tunnel, loop) : bindDatagrams(tunnel, loop);
            bound.addListener(_ -> {
                if (bound.isSuccess()) {
                    entrance.complete((InetSocketAddress) bound.channel().localAddress());
                } else {
                    entrance.completeExceptionally(new IOException(bound.cause()));
                }
            });
        });
        return entrance.whenComplete((_, failure) -> {
            if (failure != null) {
                tunnel.abort();
            }
        });
    }

    private Tunnel register(Key key, EventLoop loop, Protocol protocol) {
        Tunnel tunnel = new Tunnel(this, key, loop, protocol);
        open.put(key, tunnel);
        tunnel.probeEvery(PROBE_INTERVAL);
        return tunnel;
    }

    void forget(Key key) {
        open.remove(key);
    }

    private ChannelFuture acceptOne(Tunnel tunnel, EventLoop loop) {
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(sockets.loops().serverChannel())
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        sockets.keep(channel);
                        channel.parent().close();
                        tunnel.attach(channel);
                    }
                })
                .bind(Surroundings.LOOPBACK, 0);
        var timer = loop.schedule(() -> bound.channel().close(), CALL_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        bound.channel().closeFuture().addListener(_ -> {
            timer.cancel(false);
            loop.execute(tunnel::abortUnlessAttached);
        });
        return bound;
    }

    private ChannelFuture bindDatagrams(Tunnel tunnel, EventLoop loop) {
        return sockets.datagrams(loop).handler(attaching(tunnel)).bind(Surroundings.LOOPBACK, 0);
    }

    private static ChannelInboundHandlerAdapter attaching(Tunnel tunnel) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                tunnel.attach(channel);
            }
        };
    }

    private CompletableFuture<byte[]> receive(NodeId from, byte[] request) {
        ByteBuffer message = ByteBuffer.wrap(request);
        MessageType type = TYPES.get(message.get());
        Key key = new Key(from, message.getLong());
        int sequence = message.getInt();
        if (type == MessageType.OPEN_TCP || type == MessageType.OPEN_UDP) {
            byte[] address = new byte[message.remaining()];
            message.get(address);
            return accept(
                    key,
                    Address.parse(Bytes.wrap(address).toUtf8()),
                    type == MessageType.OPEN_TCP ? Protocol.TCP : Protocol.UDP);
        }
        Tunnel tunnel = open.get(key);
        if (tunnel == null) {
            return CompletableFuture.failedFuture(new Refusal(Refusal.Code.NOT_FOUND, "the tunnel is closed"));
        }
        tunnel.receive(type, sequence, message);
        return CompletableFuture.completedFuture(CONFIRMED);
    }

    private CompletableFuture<byte[]> accept(Key key, Address address, Protocol protocol) {
        Optional<InetSocketAddress> target = local.apply(address, protocol);
        Refusal.unless(target.isPresent(), Refusal.Code.NOT_FOUND, "no instance listens on " + address);
        Refusal.unless(open.size() < TUNNELS_MAX, Refusal.Code.BUSY, "its node has too many tunnels");
        EventLoop loop = sockets.loops().current();
        Tunnel tunnel = register(key, loop, protocol);
        Bootstrap client = protocol == Protocol.TCP ? sockets.client(loop) : sockets.datagrams(loop);
        CompletableFuture<byte[]> connected = new CompletableFuture<>();
        client.handler(attaching(tunnel)).connect(target.get()).addListener(done -> {
            if (done.isSuccess()) {
                connected.complete(CONFIRMED);
            } else {
                tunnel.abort();
                connected.completeExceptionally(
                        new Refusal(Refusal.Code.UNAVAILABLE, address + " has refused the connection"));
            }
        });
        return connected;
    }

    /**
     * Sends a message after all earlier ones.
     *
     * @param onSent runs when it has left this queue
     * @param onFailure runs if it may not have arrived
     */
    void send(Key key, MessageType type, int sequence, byte[] payload, Runnable onSent, Runnable onFailure) {
        outboxes.computeIfAbsent(key.peer, Outbox::new)
                .add(new Outgoing(Bytes.wrap(encode(type, key.id, sequence, payload)), onSent, onFailure));
    }

    private static byte[] encode(MessageType type, long id, int sequence, byte[] payload) {
        return ByteBuffer.allocate(1 + Long.BYTES + Integer.BYTES + payload.length)
                .put((byte) TYPES.indexOf(type))
                .putLong(id)
                .putInt(sequence)
                .put(payload)
                .array();
    }

    private record Outgoing(Bytes message, Runnable onSent, Runnable onFailure) {
        int weight() {
            return Math.max(MESSAGE_WEIGHT_MIN, message.length());
        }
    }

    /** The messages for one node. A tunnel reads no more from its socket while it has one here. */
    private final class Outbox {
        private final NodeId peer;
        private final Queue<Outgoing> waiting = new ArrayDeque<>();
        private int unconfirmed;
        private boolean isSending;

        Outbox(NodeId peer) {
            this.peer = peer;
        }

        synchronized void add(Outgoing message) {
            waiting.add(message);
            sendWaiting();
        }

        private synchronized void confirmed(Outgoing message) {
            unconfirmed -= message.weight();
            sendWaiting();
        }

        /** A call can fail at once, and so lead here again. */
        private void sendWaiting() {
            if (isSending) {
                return;
            }
            isSending = true;
            while (unconfirmed < UNCONFIRMED_BYTES_MAX && !waiting.isEmpty()) {
                Outgoing next = waiting.remove();
                unconfirmed += next.weight();
                links.call(peer, SERVICE, next.message.array(), CALL_TIMEOUT).whenComplete((_, failure) -> {
                    if (failure != null) {
                        next.onFailure.run();
                    }
                    confirmed(next);
                });
                next.onSent.run();
            }
            isSending = false;
        }
    }
}
