package meridian.run.network;

import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import meridian.net.LinkStatus;

/** Asks the nodes for their addresses and their client ports. Its methods block. */
final class Survey {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final NodeContext node;
    private final Supplier<String> gap;
    private final int firstPort;
    private final int lastPort;
    private final Rpc<Boolean, Surroundings.Node> describe;

    /** It keeps what a node has said last, so that its outage opens nothing. */
    private final Map<NodeId, Surroundings.Node> known = new ConcurrentHashMap<>();

    /**
     * @param gaps by node, for those that do not isolate applications
     * @param hosts the machine's {@code /etc/hosts}
     */
    record Result(Surroundings.Node self, Surroundings surroundings, Map<NodeId, String> gaps, String hosts) {}

    Survey(NodeContext node, Supplier<String> gap, int firstPort, int lastPort) {
        this.node = node;
        this.gap = gap;
        this.firstPort = firstPort;
        this.lastPort = lastPort;
        this.describe = node.cluster()
                .rpc(Rpc.Spec.of("run-describe-node", Boolean.class, Surroundings.Node.class), _ -> describeSelf());
    }

    Result take() {
        NodeId own = node.cluster().self().node();
        known.putAll(describe.callEach(
                        node.cluster()
                                .nodes(each -> each.isAlive() && !each.node().equals(own)),
                        true,
                        TIMEOUT)
                .join());
        known.keySet()
                .retainAll(node.cluster().members().stream()
                        .map(ClusterMember::node)
                        .toList());
        Surroundings.Node self = describeSelf();
        List<Surroundings.Node> others = new ArrayList<>(known.values());
        // A node that has never responded is closed at the address that the cluster knows.
        for (LinkStatus link : node.links().links()) {
            if (!known.containsKey(link.peer())) {
                resolve(link.address().host())
                        .ifPresent(host -> others.add(new Surroundings.Node(host, List.of(), List.of(), "")));
            }
        }
        Map<NodeId, String> gaps = new TreeMap<>(Map.of(own, self.gap()));
        known.forEach((member, description) -> gaps.put(member, description.gap()));
        gaps.values().removeIf(String::isEmpty);
        return new Result(self, Surroundings.of(self, others, firstPort, lastPort), gaps, readHosts());
    }

    private Surroundings.Node describeSelf() {
        List<Address> clients = new ArrayList<>();
        for (Address address : node.report().clientAddresses()) {
            if (address.isWildcard()) {
                clients.add(address);
            } else {
                resolve(address.host()).ifPresent(host -> clients.add(new Address(host, address.port())));
            }
        }
        return new Surroundings.Node(
                resolve(node.locality().host()).orElse(Surroundings.LOOPBACK), interfaces(), clients, gap.get());
    }

    private static List<String> interfaces() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(each -> each instanceof Inet4Address && !each.isLoopbackAddress())
                    .map(InetAddress::getHostAddress)
                    .toList();
        } catch (SocketException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Optional<String> resolve(String host) {
        try {
            return Stream.of(InetAddress.getAllByName(host))
                    .filter(Inet4Address.class::isInstance)
                    .map(InetAddress::getHostAddress)
                    .findFirst();
        } catch (UnknownHostException _) {
            return Optional.empty();
        }
    }

    private String readHosts() {
        Path file = Path.of("/etc/hosts");
        Disk disk = node.environment().disk();
        return disk.exists(file) ? Bytes.wrap(disk.read(file)).toUtf8() : "";
    }
}
