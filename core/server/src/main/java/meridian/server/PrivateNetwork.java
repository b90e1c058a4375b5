package meridian.server;

import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import meridian.base.Address;

/**
 * Leads to the instances of applications, which have networks of their own. No router knows their addresses, so a node
 * that wants to connect to one first exchanges it for an address on its own machine.
 */
@FunctionalInterface
public interface PrivateNetwork {
    /** The addresses of instances are in 244.0.0.0/6, which is reserved, and so is not in use on the internet. */
    int FIRST_ADDRESS = 244 << 24;

    int ADDRESSES = 1 << 26;

    /** For a process that is not a node. */
    PrivateNetwork NONE =
            (address, _) -> CompletableFuture.completedFuture(new InetSocketAddress(address.host(), address.port()));

    enum Protocol {
        TCP,
        UDP
    }

    /**
     * Returns the address to which the caller should connect now, once. It does not block, and fails with an {@link
     * java.io.IOException} if the instance cannot be reached.
     *
     * @param address whose host is {@link #covers covered}. If no instance has it, it is returned as it is
     */
    CompletableFuture<InetSocketAddress> open(Address address, Protocol protocol);

    /** Returns whether a host may be an instance. */
    static boolean covers(String host) {
        return host.startsWith("24")
                && NetUtil.isValidIpV4Address(host)
                && (NetUtil.createByteArrayFromIpAddressString(host)[0] << 24 & -ADDRESSES) == FIRST_ADDRESS;
    }
}
