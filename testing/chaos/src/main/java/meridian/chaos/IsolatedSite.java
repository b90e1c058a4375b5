package meridian.chaos;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.host.Command;
import meridian.chaos.host.IsolatedHost;
import meridian.chaos.host.IsolatedHosts;
import meridian.chaos.host.Mechanism;
import meridian.chaos.host.Network;

/** A host for each node, with its own address, disk, CPU share and clock, all of which can fail. */
final class IsolatedSite implements Site {
    private static final int CLIENT_PORT = 2379;
    private static final int PEER_PORT = 2380;
    private static final int METRICS_PORT = 2381;

    private static final Duration CERTIFICATES_MAX = Duration.ofSeconds(60);

    private final Path folder;
    private final Set<Mechanism> used;
    private final boolean secure;
    private final IsolatedHosts hosts;
    private final Map<NodeId, IsolatedHost> byNode = new LinkedHashMap<>();

    /**
     * Creates no host yet.
     *
     * @param folder for the hosts' disks and other files
     * @param used the mechanisms for the selected faults
     */
    IsolatedSite(Path folder, Set<Mechanism> used, boolean secure) {
        this.secure = secure;
        this.folder = folder;
        this.used = Set.copyOf(used);
        this.hosts = IsolatedHosts.create(folder, used);
    }

    @Override
    public List<NodeLayout> places(int count, Path parent) {
        List<NodeLayout> places = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            places.add(place(new NodeId("n" + i), parent));
        }
        certify(places);
        return List.copyOf(places);
    }

    private NodeLayout place(NodeId node, Path parent) {
        Path own = parent.resolve(node.name());
        IsolatedHost host = hosts.add(node.name(), NodeLayout.disk(own));
        byNode.put(node, host);
        return new NodeLayout(
                node,
                new Address(host.address(), CLIENT_PORT),
                new Address(host.address(), PEER_PORT),
                new Address(host.address(), METRICS_PORT),
                NodeLayout.declaredPorts(port -> new Address(host.address(), port.usual())),
                Optional.of(folder.resolve("certs")),
                secure,
                own);
    }

    /** Nodes that are not on loopback talk to each other by TLS only. */
    private void certify(List<NodeLayout> places) {
        List<String> line = new ArrayList<>(List.of("cert", "init", "--data", folder.toString(), "--nodes"));
        line.add(places.stream().map(place -> place.id().name()).collect(Collectors.joining(",")));
        line.add("--hosts");
        line.add(places.stream().map(place -> place.peer().host()).collect(Collectors.joining(",")));
        new Command(Product.installed().command(line), "", CERTIFICATES_MAX).run();
    }

    @Override
    public IsolatedHost host(NodeLayout place) {
        return Optional.ofNullable(byNode.get(place.id()))
                .orElseThrow(() -> new ChaosFailure("There is no host for " + place.id()));
    }

    /** Its hosts are named after their nodes. */
    @Override
    public Optional<Network> network() {
        return Optional.of(hosts.network()).filter(_ -> used.contains(Mechanism.PACKETS));
    }

    @Override
    public List<String> command(NodeLayout place, List<String> node) {
        return host(place).command(node);
    }

    @Override
    public String peerSettings(NodeLayout place) {
        return tls(place, certificate("nodes-authority.crt"));
    }

    private String tls(NodeLayout place, Path authorities) {
        return "  tls: {certificate: '%s', key: '%s', authorities: '%s'}\n"
                .formatted(certificate(place.id() + ".crt"), certificate(place.id() + ".key"), authorities);
    }

    private Path certificate(String name) {
        return folder.resolve("certs").resolve(name);
    }

    /** Without TLS, only the harness could eavesdrop. */
    @Override
    public String clientSettings(NodeLayout place) {
        // Access control is off at first, which also counts as insecure.
        return "  allow-insecure: true\n" + (secure ? tls(place, certificate("clients-authority.crt")) : "");
    }

    @Override
    public void wipe(NodeLayout place) {
        host(place).disk().replace();
    }

    @Override
    public void close() {
        hosts.close();
    }
}
