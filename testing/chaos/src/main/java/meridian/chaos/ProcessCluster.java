package meridian.chaos;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import meridian.base.NodeId;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Folders;
import meridian.chaos.host.IsolatedHost;
import meridian.chaos.host.Network;
import meridian.chaos.load.Endpoint;
import meridian.chaos.load.FinalState;
import meridian.chaos.load.StoreClient;
import meridian.testkit.Await;

/** A cluster of nodes, each a process with its own folder and ports. */
public final class ProcessCluster implements AutoCloseable {
    private static final Duration READY_MAX = Duration.ofMinutes(2);

    private final Site site;
    private final Function<NodeLayout, NodeProcess> newProcess;
    private final Cleanup cleanup = Cleanup.atExit();
    private final Map<NodeProcess, ControlPort> nodes = new LinkedHashMap<>();

    /**
     * Writes the nodes' files into the folder, but starts none.
     *
     * @param settings extra configuration, the same for all nodes
     * @param site hosts the nodes; closed with the cluster
     * @param old the version that the nodes run at first, if it is not this one
     */
    ProcessCluster(Path folder, int count, String settings, List<String> heap, Site site, Optional<Product> old) {
        this.site = site;
        cleanup.later(site::close);
        try {
            List<NodeLayout> places = site.places(count, Folders.create(folder));
            newProcess = place -> prepare(place, NodeFile.write("chaos", place, places, site, settings), heap, old);
            for (NodeLayout place : places) {
                nodes.put(newProcess.apply(place), new ControlPort(place.endpoint()));
            }
        } catch (RuntimeException failure) {
            close();
            throw failure;
        }
    }

    private NodeProcess prepare(NodeLayout place, String configuration, List<String> heap, Optional<Product> old) {
        Folders.create(place.folder());
        Folders.write(place.configuration(), configuration);
        Function<Product, List<String>> command = product -> product.node(place.configuration(), place.scratch(), heap);
        NodeProcess node = new NodeProcess(
                place, command.apply(Product.installed()), old.map(command).orElse(List.of()), site);
        cleanup.later(node::kill);
        return node;
    }

    /** Copies a stopped node's data and its list of members. The clone is not among the {@link #nodes}, and is not started. */
    public NodeProcess cloneOf(NodeProcess original) {
        NodeProcess clone = newProcess.apply(original.place().ofClone());
        Folders.create(NodeLayout.disk(clone.place().folder()));
        original.copy(original.place().data(), clone.place().data());
        return clone;
    }

    /** Starts all of them and waits until they serve. */
    void start() {
        nodes().forEach(NodeProcess::start);
        nodes().forEach(this::awaitReady);
    }

    List<NodeProcess> nodes() {
        return List.copyOf(nodes.keySet());
    }

    public List<NodeProcess> others(NodeProcess node) {
        return nodes().stream().filter(other -> other != node).toList();
    }

    public Duration awaitReady(NodeProcess node) {
        return Await.until(node.id() + " becomes ready", READY_MAX, () -> {
            node.requireNoCrash();
            return isHealthy(node);
        });
    }

    /** Whether it reports itself healthy. */
    public boolean isHealthy(NodeProcess node) {
        return port(node).isHealthy();
    }

    Optional<ControlPort.Standing> standing(NodeProcess node) {
        return node.isRunning() && !node.isPaused() ? port(node).standing() : Optional.empty();
    }

    /** Returns the nodes that respond on their metrics ports now. */
    public List<NodeProcess> responding() {
        return nodes().stream().filter(node -> standing(node).isPresent()).toList();
    }

    /** The leader, among reachable nodes. A partitioned node may still believe that it leads. */
    Optional<NodeProcess> leader(List<NodeProcess> among) {
        record Candidate(NodeProcess node, ControlPort.Standing standing) {}
        return among.stream()
                .flatMap(node -> standing(node).map(it -> new Candidate(node, it)).stream())
                .filter(it -> it.standing.leads())
                .max(Comparator.comparingLong(it -> it.standing.term()))
                .map(Candidate::node);
    }

    public NodeProcess awaitLeader(List<NodeProcess> among) {
        return Await.present(
                "one of " + among.stream().map(NodeProcess::id).toList() + " leads", READY_MAX, () -> leader(among));
    }

    /** Drops all traffic from one node to the other. */
    public void cut(NodeProcess from, NodeProcess to) {
        site.network()
                .ifPresentOrElse(
                        network -> network.cut(from.id().name(), to.id().name()),
                        () -> port(from).cut(to.id(), true));
    }

    /** Delays all traffic from one node to the other. */
    public void slow(NodeProcess from, NodeProcess to, Duration delay, Duration jitter) {
        port(from).slow(to.id(), delay, jitter);
    }

    /** A node's metrics; empty if it does not respond. */
    Optional<String> metrics(NodeProcess node) {
        return node.isRunning() && !node.isPaused() ? port(node).metrics() : Optional.empty();
    }

    /** The node's host. Throws unless the nodes have their own hosts. */
    IsolatedHost host(NodeProcess node) {
        return site.host(node.place());
    }

    /** The network between the nodes. Throws if it cannot drop packets. */
    public Network network() {
        return site.network().orElseThrow(() -> new ChaosFailure("Loopback traffic cannot be blocked"));
    }

    /** Where clients find the nodes. */
    List<Endpoint> endpoints() {
        return nodes().stream().map(node -> node.place().endpoint()).toList();
    }

    /** Heals all links of running nodes. */
    public void healLinks() {
        healLinks(nodes().stream()
                .filter(node -> node.isRunning() && !node.isPaused())
                .toList());
    }

    public void healLinks(List<NodeProcess> senders) {
        site.network().ifPresent(Network::heal);
        for (NodeProcess from : senders) {
            others(from).forEach(to -> port(from).cut(to.id(), false));
        }
    }

    /** Heals everything: all nodes are running, connected and serving. */
    public void calm() {
        for (NodeProcess node : nodes()) {
            node.requireNoCrash();
            if (node.isPaused()) {
                node.resume();
            }
            if (!node.isRunning()) {
                node.start();
            }
        }
        nodes().forEach(this::awaitResponse);
        healLinks();
        nodes().forEach(this::awaitReady);
    }

    public void awaitResponse(NodeProcess node) {
        Await.until(node.id() + " responds on its metrics port", READY_MAX, () -> {
            node.requireNoCrash();
            return standing(node).isPresent();
        });
    }

    /** The hashes of all nodes' states at one revision, which must be equal. */
    Map<NodeId, Long> hashes() {
        return FinalState.hashes(endpoints());
    }

    /** The revision of the store at a moment between call and return, read on this node. */
    long revision(NodeProcess node) {
        try (StoreClient client = new StoreClient(node.place().endpoint())) {
            return client.revision();
        }
    }

    private ControlPort port(NodeProcess node) {
        return Optional.ofNullable(nodes.get(node)).orElseThrow();
    }

    @Override
    public void close() {
        cleanup.close();
    }
}
