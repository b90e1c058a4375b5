package meridian.edge.socket;

import io.netty.channel.ChannelHandler;
import java.net.InetSocketAddress;
import java.util.List;
import meridian.base.Disk;

/**
 * Accepts connections, and has them begin as configured: within their limits, with the header of a proxy, with TLS. What
 * comes then is up to the handler that it is given.
 */
public final class Listener implements AutoCloseable {
    private final ConnectionInitializer reception;
    private final ListeningSockets sockets;

    private Listener(ConnectionInitializer reception, ListeningSockets sockets) {
        this.reception = reception;
        this.sockets = sockets;
    }

    /**
     * @param protocols what TLS offers by ALPN, the favourite first; none for plain TCP
     * @param connection gets each connection when it is known whose it is ({@link Clients}), but with TLS before keys are
     *     agreed on; the same for all, so usually a {@link io.netty.channel.ChannelInitializer}
     * @throws IllegalArgumentException when the address cannot be listened on, or the files of TLS cannot be used
     */
    public static Listener open(
            Loops loops, ListenerConfig config, List<String> protocols, Disk disk, ChannelHandler connection) {
        ConnectionInitializer reception = new ConnectionInitializer(config, protocols, disk, connection);
        try {
            return new Listener(reception, loops.accept(config.address(), reception));
        } catch (IllegalArgumentException e) {
            reception.close();
            throw e;
        }
    }

    /**
     * Lets connections begin in another way from now on; those that are there go on. The address stays.
     *
     * @throws IllegalArgumentException when the files of TLS cannot be used; then nothing has changed
     */
    public void change(ListenerConfig config) {
        reception.change(config);
    }

    /** With the port that the kernel chose if the configured one is 0. */
    public InetSocketAddress address() {
        return sockets.address();
    }

    /** How many there are. They may outlive the listener. */
    public int connections() {
        return reception.connections().count();
    }

    /** How many were closed at once because there were too many. */
    public long refused() {
        return reception.connections().refused();
    }

    /** Accepts no more; connections that are there go on. */
    @Override
    public void close() {
        sockets.close();
        reception.close();
    }
}
