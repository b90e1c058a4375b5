package meridian.run.network;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import meridian.base.Address;
import meridian.server.PrivateNetwork;
import meridian.server.RelayHandler;
import meridian.server.Sockets;
import meridian.server.Tasks;

/**
 * The ports on this node's loopback address through which the instances of one application reach each other. The {@link
 * Firewall} of each instance redirects to them, and no other application's does.
 */
final class Relays {
    /** Each takes up to four of the node's file descriptors. */
    private static final int CONNECTIONS_MAX = 2048;

    /** A firewall may still lead to a port for a moment, so nothing else may get it. */
    private static final Duration CLOSE_DELAY = Duration.ofMinutes(1);

    private static final int ATTEMPTS_MAX = 3;

    private final Sockets sockets;
    private final PrivateNetwork network;
    private final Function<Address, List<Address>> destinations;
    private final Map<Address, Channel> listeners = new HashMap<>();
    private final AtomicInteger connections = new AtomicInteger();

    /** @param destinations returns those for an address, in the order in which they are tried. It must not block */
    Relays(Sockets sockets, PrivateNetwork network, Function<Address, List<Address>> destinations) {
        this.sockets = sockets;
        this.network = network;
        this.destinations = destinations;
    }

    /** Keeps a relay for each of these addresses and for no other, and returns their ports. It blocks. */
    Map<Address, Integer> serve(Set<Address> addresses) {
        for (Address gone : Set.copyOf(listeners.keySet())) {
            if (!addresses.contains(gone)) {
                Channel listener = Objects.requireNonNull(listeners.remove(gone));
                var _ = listener.eventLoop()
                        .schedule(() -> listener.close(), CLOSE_DELAY.toSeconds(), TimeUnit.SECONDS);
            }
        }
        Map<Address, Integer> ports = new HashMap<>();
        for (Address address : addresses) {
            Channel listener = listeners.computeIfAbsent(address, this::listen);
            ports.put(address, ((InetSocketAddress) listener.localAddress()).getPort());
        }
        return ports;
    }

    private Channel listen(Address address) {
        return sockets.listen(
                sockets.serverForBursts(new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel client) {
                                accept(client, address);
                            }
                        })
                        .childOption(ChannelOption.AUTO_READ, false)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true),
                new Address(Surroundings.LOOPBACK, 0));
    }

    private void accept(Channel client, Address address) {
        client.closeFuture().addListener(_ -> connections.decrementAndGet());
        if (connections.incrementAndGet() > CONNECTIONS_MAX) {
            reset(client);
            return;
        }
        EarlyInput input = EarlyInput.of(client);
        connect(
                client,
                input,
                destinations.apply(address).stream().limit(ATTEMPTS_MAX).iterator());
    }

    private void connect(Channel client, EarlyInput input, Iterator<Address> candidates) {
        if (!candidates.hasNext()) {
            reset(client);
            return;
        }
        Address next = candidates.next();
        CompletableFuture<InetSocketAddress> opened = PrivateNetwork.covers(next.host())
                ? network.open(next, PrivateNetwork.Protocol.TCP)
                : Tasks.supply(() -> new InetSocketAddress(next.host(), next.port()));
        opened.whenCompleteAsync(
                (target, failure) -> {
                    if (failure != null) {
                        connect(client, input, candidates);
                        return;
                    }
                    ChannelFuture connected = sockets.client(client.eventLoop())
                            .disableResolver()
                            .option(ChannelOption.TCP_NODELAY, true)
                            .option(ChannelOption.ALLOW_HALF_CLOSURE, true)
                            .handler(new RelayHandler(client))
                            .connect(target);
                    connected.addListener(_ -> {
                        if (!connected.isSuccess()) {
                            connect(client, input, candidates);
                        } else if (client.isActive()) {
                            input.passOn(
                                    client, () -> client.pipeline().addLast(new RelayHandler(connected.channel())));
                        } else {
                            connected.channel().close();
                        }
                    });
                },
                client.eventLoop());
    }

    private static void reset(Channel client) {
        if (client.isOpen()) {
            client.config().setOption(ChannelOption.SO_LINGER, 0);
            client.close();
        }
    }

    /** Keeps the events of a client until it has been connected. One that ends its output at once is read although reading is off. */
    static final class EarlyInput extends ChannelInboundHandlerAdapter {
        private final List<Object> events = new ArrayList<>();

        static EarlyInput of(Channel client) {
            EarlyInput input = new EarlyInput();
            client.config().setAutoRead(false);
            client.pipeline().addLast(input);
            return input;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            events.add(message);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            events.add(event);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            events.forEach(ReferenceCountUtil::release);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            Tasks.report(cause);
            context.close();
        }

        /** @param addHandlers may turn reading off again */
        void passOn(Channel client, Runnable addHandlers) {
            client.pipeline().remove(this);
            client.config().setAutoRead(true);
            addHandlers.run();
            for (Object event : events) {
                if (event instanceof ByteBuf) {
                    client.pipeline().fireChannelRead(event);
                } else {
                    client.pipeline().fireUserEventTriggered(event);
                }
            }
            client.pipeline().fireChannelReadComplete();
        }
    }
}
