package meridian.edge;

import java.net.InetSocketAddress;

/**
 * One listener of a gateway. What it does can change while it is open; connections that are there go on as they began.
 */
interface GatewayListener extends AutoCloseable {
    GatewayListenerConfig config();

    /** Can it do that, too, on the port that it has? */
    default boolean canBecome(GatewayListenerConfig next) {
        return next.protocol() == config().protocol()
                && next.listener().address().equals(config().listener().address());
    }

    /** Throws {@link IllegalArgumentException} and leaves all as it was if something in the configuration cannot be had. */
    void change(GatewayListenerConfig next);

    InetSocketAddress address();

    /** Lets nobody in any more; connections that are there go on. */
    @Override
    void close();
}
