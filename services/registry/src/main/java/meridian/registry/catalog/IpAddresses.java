package meridian.registry.catalog;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Optional;
import meridian.base.Bytes;

/** Addresses in the catalog are IP addresses or host names. */
public final class IpAddresses {
    private IpAddresses() {}

    /** Empty for a host name. Never queries DNS. */
    public static Optional<InetAddress> parse(String host) {
        return Optional.ofNullable(NetUtil.createInetAddressFromIpAddressString(host));
    }

    public static boolean isLoopback(String host) {
        return host.equalsIgnoreCase("localhost")
                || parse(host)
                        .filter(ip -> ip.isLoopbackAddress() || ip.isAnyLocalAddress())
                        .isPresent();
    }

    public static Bytes key(InetAddress address) {
        return Keyspace.BY_ADDRESS.key(address.getHostAddress());
    }
}
