package meridian.edge;

import java.net.InetSocketAddress;

/** One listener of a gateway. It can be reconfigured while open; existing connections keep their configuration. */
interface GatewayListener extends AutoCloseable {
    GatewayListenerConfig config();

    /** Whether it can apply this configuration on its current socket. */
    default boolean canBecome(GatewayListenerConfig next) {
        return next.protocol() == config().protocol()
                && next.http3() == config().http3()
                && next.listener().address().equals(config().listener().address());
    }

    /** Throws {@link IllegalArgumentException} and changes nothing if a configured resource is unavailable. */
    void change(GatewayListenerConfig next);

    InetSocketAddress address();

    /** Stops accepting; existing connections continue. */
    @Override
    void close();
}
