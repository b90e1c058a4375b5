package meridian.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.load.Endpoint;
import meridian.component.PortSpec;
import meridian.main.Components;
import meridian.testkit.FreePorts;

/**
 * Where a node is: its ports and its folder.
 *
 * @param ports see {@link Endpoint}
 * @param secure whether the client port uses TLS too
 */
public record NodeLayout(
        NodeId id,
        Address client,
        Address peer,
        Address metrics,
        Map<String, Address> ports,
        Optional<Path> certificates,
        boolean secure,
        Path folder) {
    private static final List<String> REGIONS = List.of("eu", "us", "ap");
    private static final int PORTS = 3;

    /** Places with unused ports, and folders that do not exist yet. */
    static List<NodeLayout> find(int count, Path parent) {
        List<Address> addresses = freeAddresses(count * PORTS);
        List<NodeLayout> places = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            NodeId id = new NodeId("n" + (i + 1));
            List<Address> own = addresses.subList(i * PORTS, (i + 1) * PORTS);
            places.add(new NodeLayout(
                    id,
                    own.get(0),
                    own.get(1),
                    own.get(2),
                    declaredPorts(port -> new Address(own.getFirst().host(), FreePorts.take(port.count()))),
                    Optional.empty(),
                    false,
                    parent.resolve(id.name())));
        }
        return List.copyOf(places);
    }

    static Map<String, Address> declaredPorts(Function<PortSpec, Address> assign) {
        return Components.ALL.stream()
                .flatMap(component -> component.ports().stream()
                        .map(port -> Map.entry(port.nameOr(component.name()), assign.apply(port))))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** All of them are held open until the last one is found, so that no two are the same. */
    private static List<Address> freeAddresses(int count) {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        List<ServerSocket> held = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                held.add(new ServerSocket(0, 1, loopback));
            }
            return held.stream()
                    .map(socket -> new Address(loopback.getHostAddress(), socket.getLocalPort()))
                    .toList();
        } catch (IOException e) {
            throw new ChaosFailure("No free port on loopback: " + e.getMessage(), e);
        } finally {
            held.forEach(NodeLayout::release);
        }
    }

    private static void release(ServerSocket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the place of a clone: the same node, with other ports and another folder. */
    NodeLayout ofClone() {
        IntFunction<Address> unused = count -> new Address(peer.host(), FreePorts.take(count));
        return new NodeLayout(
                id,
                unused.apply(1),
                unused.apply(1),
                unused.apply(1),
                declaredPorts(port -> unused.apply(port.count())),
                certificates,
                secure,
                folder.resolveSibling(id + "-clone"));
    }

    /** Nodes are assigned to three regions round robin. */
    public String region() {
        return REGIONS.get((Integer.parseInt(id.name().substring(1)) - 1) % REGIONS.size());
    }

    public Endpoint endpoint() {
        Map<String, Address> all = new HashMap<>(ports);
        all.put("metrics", metrics);
        return new Endpoint(id, client, Map.copyOf(all), certificates, secure, data(), "");
    }

    public Address port(String component) {
        return endpoint().port(component);
    }

    /** The mount point of the node's disk, which holds only its data. */
    static Path disk(Path folder) {
        return folder.resolve("disk");
    }

    public Path data() {
        return disk(folder).resolve("data");
    }

    Path snapshot() {
        return folder.resolve("snapshot");
    }

    Path configuration() {
        return folder.resolve("node.yaml");
    }

    /** The process's output, across all restarts. */
    Path output() {
        return folder.resolve("output.log");
    }

    Path scratch() {
        return folder.resolve("scratch");
    }
}
