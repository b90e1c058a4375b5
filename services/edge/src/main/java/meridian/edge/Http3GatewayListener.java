package meridian.edge;

import java.net.InetSocketAddress;
import java.util.function.Function;
import meridian.base.Address;
import meridian.edge.socket.QuicListener;

/** An HTTP listener with TLS that also serves HTTP/3, on the UDP port of the same number. */
final class Http3GatewayListener implements GatewayListener {
    private final GatewayListener tcp;
    private final QuicListener quic;

    /**
     * @param open binds the UDP port
     * @throws IllegalArgumentException if a configured resource is unavailable
     */
    Http3GatewayListener(GatewayListener tcp, Function<Address, QuicListener> open) {
        this.tcp = tcp;
        try {
            this.quic = open.apply(new Address(
                    tcp.config().listener().address().host(), tcp.address().getPort()));
        } catch (IllegalArgumentException e) {
            tcp.close();
            throw e;
        }
    }

    @Override
    public GatewayListenerConfig config() {
        return tcp.config();
    }

    @Override
    public void change(GatewayListenerConfig next) {
        boolean isChanged = !next.listener().equals(config().listener());
        tcp.change(next);
        if (isChanged) {
            quic.change(next.listener());
        }
    }

    @Override
    public InetSocketAddress address() {
        return tcp.address();
    }

    @Override
    public void close() {
        tcp.close();
        quic.close();
    }
}
