package meridian.edge;

import java.net.InetSocketAddress;
import java.util.function.Function;
import meridian.edge.socket.UdpRelay;

/** UDP listener. Reconfiguring it drops its sessions. */
final class UdpGatewayListener implements GatewayListener {
    private final Function<GatewayListenerConfig, UdpRelay> relays;
    private GatewayListenerConfig config;
    private UdpRelay relay;

    /** @throws IllegalArgumentException if a configured resource is unavailable */
    UdpGatewayListener(GatewayListenerConfig config, Function<GatewayListenerConfig, UdpRelay> relays) {
        this.relays = relays;
        this.config = config;
        this.relay = relays.apply(config);
    }

    @Override
    public GatewayListenerConfig config() {
        return config;
    }

    @Override
    public void change(GatewayListenerConfig next) {
        if (!next.equals(config)) {
            relay.close();
            relay = relays.apply(next);
            config = next;
        }
    }

    @Override
    public InetSocketAddress address() {
        return relay.address();
    }

    @Override
    public void close() {
        relay.close();
    }
}
