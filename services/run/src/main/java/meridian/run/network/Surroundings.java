package meridian.run.network;

import io.netty.util.NetUtil;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Network;

/**
 * What an instance may reach outside the private network: all addresses but the {@link #CLOSED} ones and those of nodes. All
 * hosts are IPv4 addresses.
 *
 * @param nodes their addresses, except those of loopback
 * @param open the exceptions: the nodes' client ports
 * @param onLoopback the exceptions on the loopback addresses of this machine, each with the address that serves it
 * @param firstPort begins the ports of the processes that are not isolated, which are open to the whole network anyway
 */
record Surroundings(
        Set<String> nodes, Set<Address> open, Map<Address, Address> onLoopback, int firstPort, int lastPort) {
    static final String LOOPBACK = "127.0.0.1";

    /** The machine itself, multicast, the private network, and the metadata services of clouds. */
    static final List<Network> CLOSED = Stream.of(
                    "0.0.0.0/8",
                    "127.0.0.0/8",
                    "224.0.0.0/3",
                    "169.254.0.0/16",
                    "100.100.100.200/32",
                    "168.63.129.16/32")
            .map(Network::parse)
            .toList();

    /**
     * What a node says about itself. It is sent as JSON.
     *
     * @param host its address in the cluster
     * @param interfaces all addresses of its machine, except those of loopback
     * @param clients where it serves them. A host may be the wildcard
     * @param gap why the processes of applications are not isolated on it; empty if they are, or if it runs none
     */
    record Node(String host, List<String> interfaces, List<Address> clients, String gap) {}

    static Surroundings of(Node self, Collection<Node> others, int firstPort, int lastPort) {
        Surroundings all = new Surroundings(new HashSet<>(), new HashSet<>(), new HashMap<>(), firstPort, lastPort);
        all.add(self, true);
        // The nodes of a local cluster share a machine.
        others.forEach(node -> all.add(node, isLoopback(node.host) && isLoopback(self.host)));
        return all;
    }

    private void add(Node node, boolean isHere) {
        Set<String> hosts = new HashSet<>(node.interfaces);
        hosts.add(node.host);
        hosts.stream().filter(host -> !isLoopback(host)).forEach(nodes::add);
        for (Address address : node.clients) {
            if (address.isWildcard()) {
                hosts.forEach(host ->
                        allow(new Address(host, address.port()), new Address(LOOPBACK, address.port()), isHere));
            } else {
                allow(address, address, isHere);
            }
        }
    }

    private void allow(Address address, Address served, boolean isHere) {
        if (!isLoopback(address.host())) {
            open.add(address);
        } else if (isHere) {
            onLoopback.put(address, served);
        }
    }

    /** Returns a copy in which these ports of an instance's own machine are open too. */
    Surroundings withPortsOf(Node self, List<Integer> ports) {
        Surroundings more =
                new Surroundings(nodes, new HashSet<>(open), new HashMap<>(onLoopback), firstPort, lastPort);
        for (int port : ports) {
            List<Address> addresses = List.of(new Address("0.0.0.0", port), new Address(LOOPBACK, port));
            more.add(new Node(self.host, self.interfaces, addresses, ""), true);
        }
        return more;
    }

    /** Returns whether an instance could connect to this address without being redirected. It is false for a name. */
    boolean permits(Address address) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(address.host());
        if (!(literal instanceof Inet4Address) || !literal.getHostAddress().equals(address.host())) {
            return false;
        }
        if (nodes.contains(address.host())) {
            return address.port() >= firstPort && address.port() <= lastPort;
        }
        return CLOSED.stream().noneMatch(network -> network.contains(literal));
    }

    static boolean isLoopback(String host) {
        return host.startsWith("127.");
    }
}
