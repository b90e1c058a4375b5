package meridian.run.network;

import static meridian.server.Refusal.Code.REFUSED;

import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import meridian.access.Caller;
import meridian.base.Address;
import meridian.component.LinkServer;
import meridian.component.NodeContext;
import meridian.run.Link;
import meridian.server.Listener;
import meridian.server.Refusal;
import meridian.server.Sockets;
import meridian.server.Tasks;

/**
 * The port of the machine's loopback address to which a {@link Link} leads. Its clients need no password, and every program
 * on the machine can connect to it. So it reads nothing from a connection before it knows whose that is.
 */
public final class LinkPort implements AutoCloseable {
    /** It applies to all links of an application on one node. */
    private static final int CONNECTIONS_MAX = 2048;

    private final LinkServer server;
    private final LinkServer.Link destination;
    private final BiPredicate<InetSocketAddress, InetSocketAddress> admits;
    private final AtomicInteger connections;
    private final Listener listener;

    /**
     * @param admits gets the addresses of a client and of this port, and may block
     * @param connections counts those of the application
     */
    public LinkPort(
            NodeContext node,
            Link link,
            Caller caller,
            BiPredicate<InetSocketAddress, InetSocketAddress> admits,
            AtomicInteger connections) {
        this.server = node.report().components().stream()
                .filter(component -> component.name().equals(link.component()))
                .flatMap(component -> component.protocol().flatMap(protocol -> protocol.linkServer(node)).stream())
                .findFirst()
                .orElseThrow(() -> new Refusal(
                        REFUSED, "its node cannot serve the link " + link.host() + ": enable " + link.component()));
        this.destination = new LinkServer.Link(caller, link.database(), link.alias());
        this.admits = admits;
        this.connections = connections;
        this.listener = Listener.bind(
                Sockets.on(server.loops()),
                "links",
                new Address(Surroundings.LOOPBACK, 0),
                Optional.empty(),
                CONNECTIONS_MAX);
        listener.accept(this::accept);
    }

    public int port() {
        return listener.address().port();
    }

    private void accept(Listener.Client client) {
        Channel channel = client.channel();
        channel.closeFuture().addListener(_ -> connections.decrementAndGet());
        if (connections.incrementAndGet() > CONNECTIONS_MAX) {
            channel.close();
            return;
        }
        Relays.EarlyInput input = Relays.EarlyInput.of(channel);
        InetSocketAddress remote = (InetSocketAddress) channel.remoteAddress();
        InetSocketAddress local = (InetSocketAddress) channel.localAddress();
        Tasks.supply(() -> admits.test(remote, local))
                .whenCompleteAsync(
                        (isAdmitted, failure) -> {
                            if (failure == null && isAdmitted && channel.isActive()) {
                                input.passOn(channel, () -> server.serve(client, destination));
                            } else {
                                channel.close();
                            }
                        },
                        channel.eventLoop());
    }

    /** Closes its connections too. */
    @Override
    public void close() {
        listener.close();
    }
}
