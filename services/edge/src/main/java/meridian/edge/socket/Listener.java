package meridian.edge.socket;

import io.netty.channel.ChannelHandler;
import java.net.InetSocketAddress;
import java.util.List;
import meridian.base.Disk;

/** TCP listener. Applies connection limits, the PROXY protocol and TLS, then passes connections to its handler. */
public final class Listener implements AutoCloseable {
    private final ConnectionInitializer reception;
    private final ListeningSockets sockets;

    private Listener(ConnectionInitializer reception, ListeningSockets sockets) {
        this.reception = reception;
        this.sockets = sockets;
    }

    /**
     * @param protocols offered by ALPN, in order of preference; none for plain TCP
     * @param connection gets each connection once its client is known ({@link Clients}), but before the TLS handshake;
     *     shared by all, so usually a {@link io.netty.channel.ChannelInitializer}
     * @throws IllegalArgumentException if the address cannot be bound, or the TLS files cannot be used
     */
    public static Listener open(
            Loops loops, ListenerConfig config, List<String> protocols, Disk disk, ChannelHandler connection) {
        ConnectionInitializer reception = new ConnectionInitializer(config, protocols, disk, connection);
        try {
            return new Listener(reception, loops.accept(config, reception));
        } catch (IllegalArgumentException e) {
            reception.close();
            throw e;
        }
    }

    /**
     * Applies new settings to new connections; existing ones continue. The address stays.
     *
     * @throws IllegalArgumentException if the TLS files cannot be used; nothing changes then
     */
    public void change(ListenerConfig config) {
        reception.change(config);
    }

    /** With the port that the kernel chose if the configured one is 0. */
    public InetSocketAddress address() {
        return sockets.address();
    }

    /** Open connections. They may outlive the listener. */
    public int connections() {
        return reception.connections().count();
    }

    /** Connections closed immediately because of a limit. */
    public long refused() {
        return reception.connections().refused();
    }

    /** Stops accepting; existing connections continue. */
    @Override
    public void close() {
        sockets.close();
        reception.close();
    }
}
