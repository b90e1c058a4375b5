package meridian.edge.socket;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import meridian.base.Network;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * PROXY protocol settings of a listener.
 *
 * @param from the proxies' networks: connections from there start with a header, others are direct clients
 * @param headerMax the timeout for the header
 */
public record ProxyConfig(List<Network> from, Duration headerMax) {
    private static final List<Network> THIS_MACHINE = List.of(Network.parse("127.0.0.0/8"), Network.parse("::1"));

    /** A header lets its sender choose any address, so other senders must be allowed explicitly. */
    public ProxyConfig {
        from = from.isEmpty() ? THIS_MACHINE : List.copyOf(from);
    }

    public static ProxyConfig read(Fields fields) {
        return new ProxyConfig(
                fields.values(
                        "from",
                        Kinds.NETWORK,
                        "Networks of proxies that send a PROXY header; only this machine if absent."),
                fields.value("header-max", Kinds.DURATION, "5s", "Timeout for the PROXY header."));
    }

    boolean includes(InetAddress address) {
        return from.stream().anyMatch(network -> network.contains(address));
    }
}
