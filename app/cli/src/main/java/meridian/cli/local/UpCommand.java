package meridian.cli.local;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.cli.certificate.Certificates;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.node.NodeProcess;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        description = "Starts a cluster on this machine and waits until it is ready.",
        footer = {
            "",
            "An existing cluster in the same folder is restarted from its data; running nodes are left",
            "alone. The first node listens on the base port for clients, on the next one for other nodes and on the",
            "one after for metrics; each further node ten ports higher. Exits with 1 if a component has failed, for",
            "example because its port is taken.",
            "",
            "With another --nodes a running cluster grows or shrinks. The last nodes are drained, removed and deleted.",
            "",
            "Examples:",
            "  meridian up                        three nodes, client ports 2379, 2389 and 2399",
            "  meridian up --nodes 1              one node",
            "  meridian up --nodes 5              five nodes, or grow the running cluster to five",
            "  meridian up --regions eu,us,ap     three nodes, one per region",
            "  meridian up --secure               three nodes that accept only TLS",
            "  meridian up --fresh                delete all data first",
            "  meridian up --rejoin n2            delete n2's data and resync it",
            "  meridian up --config /etc/meridian.yaml --foreground",
            "                                     the node that the file describes, as this process"
        })
public final class UpCommand extends LocalCommand implements Callable<Integer> {
    @Mixin
    private ClusterPlan plan = new ClusterPlan();

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            description = "The Java heap size of each node, such as 512m or 2g. From 2g on, G1 is used.")
    private @Nullable String heap;

    @Option(names = "--foreground", description = "Run one node in this process and log to the terminal.")
    private boolean foreground;

    @Option(
            names = "--secure",
            description = "Create a TLS-only cluster with generated certificates (see `meridian cert`).")
    private boolean secure;

    @Option(names = "--fresh", description = "Delete the cluster's data first.")
    private boolean fresh;

    @Option(
            names = "--rejoin",
            paramLabel = "ID",
            description = "Delete this node's data first; it resyncs from the other nodes.")
    private @Nullable String rejoin;

    @Option(names = "--user", paramLabel = "NAME", description = "The user who resizes a cluster with access control.")
    private @Nullable String user;

    @Override
    public Integer call() {
        LocalCluster found = cluster.cluster();
        if (fresh) {
            found = clear(found);
        }
        if (!found.isEmpty()) {
            plan.refuseOtherThan(found);
            refuseToSecure(found);
        }
        int size = plan.nodes().orElse(found.nodes().size());
        if (found.isResizable() && size != found.nodes().size()) {
            show(resize(found, size));
            return ExitCode.OK;
        }
        refuseNewSettings(found);
        if (!found.isEmpty() && found.stopped().isEmpty() && rejoin == null) {
            screen.print("The cluster in " + found.folder() + " is running already; nothing was changed.\n");
            show(found);
            return ExitCode.OK;
        }
        LocalCluster local = configure(found);
        if (rejoin != null) {
            forget(local, local.node(rejoin));
        }
        return foreground ? runHere(local) : start(local);
    }

    private LocalCluster resize(LocalCluster found, int size) {
        if (foreground || rejoin != null || cluster.config().isPresent()) {
            throw new Failure(
                    "A running cluster cannot be resized together with --foreground, --rejoin or --config. To start over without its data: ./meridian down, and add --fresh.");
        }
        // Kafka and spaces would refuse only after the third node has been removed.
        if (size < Math.min(ClusterPlan.NODES_DEFAULT, found.nodes().size())) {
            throw new Failure(
                    "A running cluster does not shrink below three nodes. To start over without its data: ./meridian down, then ./meridian up --fresh --nodes "
                            + size);
        }
        if (!found.nodes().stream().limit(size).allMatch(LocalNode::isRunning)) {
            throw new Failure("Start all nodes before you resize the cluster: ./meridian up");
        }
        String[] options = Stream.concat(
                        Stream.of("--data=" + found.folder()),
                        Stream.ofNullable(user).map("--user="::concat))
                .toArray(String[]::new);
        Resizer resizer =
                new Resizer(installation, screen, disk, CommandLine.populateCommand(context.remote(), options));
        LocalCluster current = found;
        while (current.nodes().size() != size) {
            if (current.nodes().size() > size) {
                resizer.removeLast(current);
            } else {
                NodeFile.Place place = plan.next(current);
                resizer.add(
                        current,
                        place,
                        certificates(current.folder(), current, List.of(place)),
                        heap == null ? List.of() : heapOptions(heap));
            }
            current = cluster.cluster();
        }
        return current;
    }

    /** Most settings take effect only at a start. The settings that the nodes already have are accepted. */
    private void refuseNewSettings(LocalCluster found) {
        String settings = cluster.settings();
        if (settings.isEmpty() || found.running().isEmpty()) {
            return;
        }
        List<NodeFile.Place> places =
                found.nodes().stream().map(NodeFile.Place::of).toList();
        Optional<Certificates> certificates = certificates(found.folder(), found, places);
        for (LocalNode node : found.running()) {
            NodeFile wanted = NodeFile.write(
                    settings, NodeFile.Place.of(node), places, found.folder(), certificates, installation.components());
            if (!wanted.yaml().equals(Bytes.wrap(disk.read(node.file())).toUtf8())) {
                throw new Failure(node.id()
                        + " is running with other settings than those of --config; nothing was changed. Stop the cluster first (./meridian down), or edit "
                        + node.file() + ".");
            }
        }
    }

    private void refuseToSecure(LocalCluster found) {
        if (secure && !found.nodes().stream().allMatch(LocalNode::isSecure)) {
            throw new Failure(
                    "The cluster in " + found.folder()
                            + " does not use TLS. Use another folder (--data DIR), start over (--fresh), or set peer.tls and client.tls in its nodes' files.");
        }
    }

    private LocalCluster clear(LocalCluster found) {
        List<String> running = found.running().stream().map(LocalNode::id).toList();
        if (!running.isEmpty()) {
            throw new Failure("--fresh would delete the data of running nodes: " + running
                    + ". Stop them first: ./meridian down");
        }
        found.clear();
        return cluster.cluster();
    }

    /** Writes the nodes' files if they are missing or the settings change. */
    private LocalCluster configure(LocalCluster found) {
        String settings = cluster.settings();
        if (!found.isEmpty() && settings.isEmpty()) {
            found.stopped()
                    .forEach(node -> NodeFile.addNewComponents(node, Certificates.in(found.folder(), disk), disk));
            return found;
        }
        List<NodeFile.Place> places = found.isEmpty()
                ? plan.places(foreground)
                : found.nodes().stream().map(NodeFile.Place::of).toList();
        Path folder = cluster.folder();
        return LocalCluster.create(
                folder, settings, places, certificates(folder, found, places), installation.components(), disk);
    }

    /** The cluster's certificates: new or existing ones. */
    private Optional<Certificates> certificates(Path folder, LocalCluster found, List<NodeFile.Place> places) {
        boolean wanted = found.isEmpty() ? secure : found.nodes().stream().anyMatch(LocalNode::isSecure);
        if (!wanted) {
            return Optional.empty();
        }
        Certificates certificates = Certificates.in(folder, disk);
        if (!certificates.exist()) {
            certificates.create();
        }
        for (NodeFile.Place place : places) {
            if (!disk.exists(certificates.certificate(place.id()))) {
                certificates.issueNode(place.id(), List.of());
            }
        }
        return Optional.of(certificates);
    }

    private String flags(LocalCluster local) {
        if (!local.nodes().getFirst().isSecure()) {
            return "";
        }
        Certificates certificates = Certificates.in(local.folder(), disk);
        String root = Certificates.clientFile(Certificates.ROOT);
        return " --cacert " + certificates.nodesAuthority() + " --cert " + certificates.certificate(root) + " --key "
                + certificates.key(root);
    }

    private void forget(LocalCluster local, LocalNode node) {
        if (node.isRunning()) {
            throw new Failure(node.id() + " is running: stop the cluster first (./meridian down).");
        }
        if (node.config().knownMembers(disk).stream()
                .allMatch(member -> member.id().name().equals(node.id()))) {
            throw new Failure(
                    node.id()
                            + " is the only node: there is no peer to resync from. To start over without its data: ./meridian up --fresh");
        }
        local.wipe(node);
        screen.remark(node.id() + " starts empty and resyncs from the other nodes.");
    }

    private Integer runHere(LocalCluster local) {
        if (local.nodes().size() != 1) {
            throw new Failure(local.folder() + " holds " + local.nodes().size()
                    + " nodes, but only one can run in the foreground: select it, for example with --config "
                    + local.nodes().getFirst().file());
        }
        return new NodeProcess(local.nodes().getFirst().config(), System.err, true)
                .run(local.nodes().getFirst().file());
    }

    private void show(LocalCluster local) {
        List<String> errors = new NodeTable(screen).show(local.nodes());
        if (!errors.isEmpty()) {
            throw new Failure("\nThe nodes keep running, but:\n  " + String.join("\n  ", errors));
        }
    }

    private Integer start(LocalCluster local) {
        List<LocalNode> toStart = local.stopped();
        screen.remark("Starting "
                + String.join(", ", toStart.stream().map(LocalNode::id).toList()));
        new NodeLauncher(installation, disk).start(toStart, heap == null ? List.of() : heapOptions(heap));
        show(local);
        String same = cluster.asArguments();
        screen.remark("""

                Try:
                  ./meridian kv put hello world%s
                  ETCDCTL_API=3 etcdctl --endpoints=%s get hello%s
                  ./meridian env%s
                  ./meridian ui%s
                  ./meridian status%s
                  ./meridian down%s""".formatted(same, local.nodes().getFirst().client(), flags(local), same, same, same, same));
        return ExitCode.OK;
    }

    /** The serial collector is cheapest, but on a large heap its pauses would exceed the election timeout. */
    private static List<String> heapOptions(String size) {
        boolean large = size.matches("(?i)([2-9]|\\d{2,})g|([2-9]\\d{3}|\\d{5,})m");
        return Stream.concat(
                        Stream.of("-Xms" + size, "-Xmx" + size, "-XX:+UseTransparentHugePages"),
                        large ? Stream.of("-XX:-UseSerialGC", "-XX:+UseG1GC") : Stream.empty())
                .toList();
    }
}
