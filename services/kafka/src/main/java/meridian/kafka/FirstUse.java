package meridian.kafka;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import meridian.base.Address;
import meridian.component.NodeContext;
import meridian.server.Listener;
import meridian.server.PortConfig;
import meridian.server.Sockets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the broker's client ports open from the node's start until the broker has bound them too. The first Kafka
 * request starts the broker. Remote use must be enabled explicitly, so that a port scan starts none.
 */
final class FirstUse implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FirstUse.class);
    private static final int PORTS = 2;
    private static final byte TLS_HANDSHAKE = 0x16;
    private static final int CONNECTIONS_MAX = 512;

    private final List<Listener> ports = new ArrayList<>();
    private final PortConfig port;
    private final Sockets relays;
    private final CountDownLatch used;
    private final EarlyResponses responses;
    private volatile boolean handedOver;

    /** @param used is counted down at the first use */
    FirstUse(NodeContext node, PortConfig port, CountDownLatch used, EarlyResponses responses) {
        this.port = port;
        this.used = used;
        this.responses = responses;
        this.relays = Sockets.on(node.loops());
        try {
            for (int i = 0; i < PORTS; i++) {
                Address address =
                        new Address(port.listen().host(), port.listen().port() + i);
                boolean needsLogin = i > 0;
                ports.add(node.listeners().bind(new PortConfig(address, Optional.empty()), CONNECTIONS_MAX));
                ports.getLast()
                        .accept(client ->
                                client.channel().pipeline().addLast(new EarlyConnection(this, client, needsLogin)));
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Only a Kafka request or a TLS handshake counts: neither a port scan nor an HTTP request from a web page. */
    boolean admits(InetSocketAddress client, byte firstByte) {
        // A request starts with its length, and a client's first one is small.
        if (firstByte != (isEncrypted() ? TLS_HANDSHAKE : 0)) {
            return false;
        }
        boolean allowed =
                used.getCount() == 0 || port.isOpen() || client.getAddress().isLoopbackAddress();
        if (!allowed) {
            LOG.info(
                    "Remote client {} cannot trigger the first start of Kafka: set kafka.startup to always, or connect from this machine",
                    client);
        }
        return allowed;
    }

    boolean isEncrypted() {
        return port.tls().isPresent();
    }

    EarlyResponses responses() {
        return responses;
    }

    Sockets relays() {
        return relays;
    }

    void startBroker() {
        used.countDown();
    }

    /** Whether another process has one of the ports. */
    boolean isBlocked() {
        return ports.stream().anyMatch(each -> each.bindError().isPresent());
    }

    /** Not earlier than necessary: while the ports are shared, a conflict with another process may go unnoticed. */
    void share() {
        ports.forEach(Listener::share);
    }

    /** The broker accepts all new connections from now on, and the waiting ones are relayed to it. */
    void handOver() {
        ports.forEach(Listener::unbind);
        handedOver = true;
    }

    boolean isHandedOver() {
        return handedOver;
    }

    @Override
    public void close() {
        ports.forEach(Listener::close);
        relays.close();
    }
}
