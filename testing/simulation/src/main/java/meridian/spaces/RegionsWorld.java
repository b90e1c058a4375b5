package meridian.spaces;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.access.AccessConfig;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.cluster.Site;
import meridian.raft.Member;
import meridian.raft.RaftConfig;
import meridian.raft.Replicator;
import meridian.spaces.catalogue.SystemGroup;
import meridian.spaces.health.DiskUsage;
import meridian.spaces.health.NodeState;
import meridian.spaces.placement.CatalogueChanges;
import meridian.store.Store;
import meridian.store.StoreConfig;
import meridian.store.shard.GroupReport;
import meridian.store.simulation.GroupStores;
import meridian.testkit.Faults;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedGroup;
import meridian.testkit.Simulation;

/**
 * Simulated nodes in regions, each with the system group and the groups of the spaces in its catalogue.
 */
final class RegionsWorld implements AutoCloseable {
    static final List<String> REGIONS = List.of("eu", "us", "ap");

    private static final int NODES = 5;
    private static final Duration SILENCE_MAX = Duration.ofSeconds(6);

    final Set<NodeId> draining = new TreeSet<>();

    /** Those that placement takes for lost, rightly or not. */
    final Set<NodeId> lost = new TreeSet<>();

    private final Simulation simulation;
    private final SeededRandomness randomness;
    private final Path folder;
    private final List<Member> members =
            IntStream.range(0, NODES).mapToObj(RegionsWorld::member).toList();
    private final GroupStores first;
    private final Map<Integer, GroupStores> groups = new TreeMap<>();
    private final List<Link> cut = new ArrayList<>();

    private final Map<NodeId, SimulatedNode> running = new TreeMap<>();
    private final Map<NodeId, SimulatedNode.Folders> folders = new TreeMap<>();
    private final UnaryOperator<Replicator> mistake;

    private Faults faults = Faults.harsh();

    private record Link(NodeId from, NodeId to) {}

    /** The group and store with which a node serves a space. */
    record Served(int group, Store store) {}

    /** @param mistake is injected into the groups of spaces */
    RegionsWorld(Simulation simulation, Path folder, UnaryOperator<Replicator> mistake) {
        this.mistake = mistake;
        this.simulation = simulation;
        this.randomness = simulation.fork();
        this.folder = folder;
        this.first = group(0, members, StoreConfig.DEFAULT);
        nodes().forEach(this::start);
    }

    private void start(NodeId node) {
        if (!running.containsKey(node)) {
            first.open(node);
            RaftConfig raft = RaftConfig.of(folder, "simulated", members.get(nodes().indexOf(node)), members);
            SystemGroup system = new SystemGroup(
                    first.at(node).orElseThrow(),
                    raft,
                    StoreConfig.DEFAULT,
                    AccessConfig.DEFAULT,
                    () -> draining,
                    () -> lost);
            running.put(
                    node,
                    new SimulatedNode(
                            this,
                            simulation,
                            system,
                            new Site(node, region(node), "local"),
                            first.group().clock(node),
                            folders(node)));
        }
    }

    SimulatedNode.Folders folders(NodeId node) {
        return folders.computeIfAbsent(node, _ -> new SimulatedNode.Folders(new TreeMap<>(), new TreeSet<>()));
    }

    private static Member member(int index) {
        String client = "http://127.0.0.1:" + (index + 1);
        return new Member(new NodeId("n" + (index + 1)), 1, new Address("127.0.0.1", index + 1), client, client, false);
    }

    List<NodeId> nodes() {
        return members.stream().map(Member::node).toList();
    }

    private String region(NodeId node) {
        return REGIONS.get(nodes().indexOf(node) % REGIONS.size());
    }

    GroupStores group(int number) {
        return Objects.requireNonNull(groups.get(number));
    }

    GroupStores group(int number, List<Member> founders, StoreConfig config) {
        return groups.computeIfAbsent(number, _ -> {
            GroupStores stores = new GroupStores(
                    simulation,
                    folder.resolve("group-" + number),
                    founders,
                    config,
                    number == 0 ? log -> log : mistake);
            stores.group().faults(faults);
            cut.forEach(link -> stores.group().cut(link.from, link.to));
            return stores;
        });
    }

    /** Empty while the node is down. */
    Optional<SimulatedNode> node(NodeId node) {
        return Optional.ofNullable(running.get(node));
    }

    Optional<CatalogueChanges> changes(NodeId node) {
        return node(node).map(each -> each.context.changes());
    }

    boolean converse(NodeId one, NodeId other) {
        return running.containsKey(other) && !cut.contains(new Link(one, other)) && !cut.contains(new Link(other, one));
    }

    /** The responses to the node's census. */
    Map<NodeId, NodeState> receivedBy(NodeId node) {
        Map<NodeId, NodeState> states = new TreeMap<>();
        running.forEach((id, other) -> {
            if (converse(node, id)) {
                Map<NodeId, Duration> trips = nodes().stream()
                        .filter(peer -> converse(id, peer))
                        .collect(Collectors.toMap(peer -> peer, _ -> Duration.ofMillis(1)));
                states.put(
                        id, new NodeState(other.reported(other.host.progress(_ -> true)), trips, 0, DiskUsage.UNKNOWN));
            }
        });
        return states;
    }

    /** A real thread counts the size, so it would make runs differ. */
    static GroupReport withoutSize(GroupReport real) {
        return new GroupReport(
                real.node(),
                real.leads(),
                real.term(),
                real.committed(),
                real.members(),
                real.revision(),
                real.compacted(),
                real.accessRevision(),
                real.alarms(),
                OptionalLong.of(0),
                real.sealed(),
                real.transactions(),
                real.stalled(),
                0);
    }

    /** A request over the simulated network. */
    CompletableFuture<Outcome<byte[]>> call(
            SimulatedNode from,
            NodeId to,
            Duration timeout,
            Function<SimulatedNode, CompletableFuture<byte[]>> handler) {
        CompletableFuture<Outcome<byte[]>> response = new CompletableFuture<>();
        from.threads.later(
                Collections.min(List.of(timeout, SILENCE_MAX)),
                () -> response.complete(Outcome.unknown("no response")));
        node(to).ifPresentOrElse(
                        target -> send(
                                from,
                                target,
                                () -> handler.apply(target)
                                        .thenAccept(bytes ->
                                                send(target, from, () -> response.complete(Outcome.applied(bytes))))),
                        () -> from.threads
                                .hub()
                                .execute(() -> response.complete(
                                        Outcome.notApplied(Outcome.Refusal.NO_LEADER, "connection refused"))));
        return response;
    }

    private void send(SimulatedNode from, SimulatedNode to, Runnable delivery) {
        if (!cut.contains(new Link(from.id(), to.id())) && !randomness.chance(faults.requestLost())) {
            to.threads.later(randomness.between(Duration.ZERO, faults.delayMax()), delivery);
        }
    }

    Optional<Served> served(NodeId node, String name) {
        return node(node)
                .flatMap(each -> each.context
                        .first()
                        .catalogue()
                        .space(name)
                        .flatMap(space -> each.host
                                .stores
                                .store(space.number())
                                .map(store -> new Served(space.number(), store))));
    }

    /** Heals earlier faults, and injects one into a region in all groups at once. */
    void harmRegion() {
        mend();
        String region = randomness.pick(REGIONS);
        List<NodeId> inside =
                nodes().stream().filter(node -> region(node).equals(region)).toList();
        List<NodeId> outside =
                nodes().stream().filter(node -> !inside.contains(node)).toList();
        for (NodeId node : inside) {
            Duration jump = Duration.ofSeconds(randomness.between(-60, 60));
            simulated().forEach(group -> group.clock(node).jump(jump));
        }
        switch (randomness.nextInt(3)) {
            case 0 -> {
                note("region lost", region);
                inside.forEach(this::crash);
            }
            case 1 -> {
                note("region cut off", region);
                cut(inside, outside);
                cut(outside, inside);
            }
            default -> {
                note("region cut one way", region);
                boolean deaf = randomness.chance(0.5);
                cut(deaf ? outside : inside, deaf ? inside : outside);
            }
        }
    }

    private List<SimulatedGroup> simulated() {
        return groups.values().stream().map(GroupStores::group).toList();
    }

    private void note(String fault, String region) {
        simulation.note(fault + ": " + region);
        simulation.fault(fault);
    }

    /** It restarts with a stale catalogue. */
    void crash(NodeId node) {
        Optional.ofNullable(running.remove(node)).ifPresent(life -> life.threads.close());
        groups.values().forEach(stores -> stores.crash(node));
    }

    private void cut(List<NodeId> senders, List<NodeId> receivers) {
        for (NodeId from : senders) {
            for (NodeId to : receivers) {
                cut.add(new Link(from, to));
                simulated().forEach(group -> group.cut(from, to));
            }
        }
    }

    void mend() {
        cut.clear();
        for (NodeId node : nodes()) {
            simulated().forEach(group -> group.heal(node));
            start(node);
        }
        first.group().persist(randomness.pick(nodes()));
    }

    void faults(Faults next) {
        faults = next;
        simulated().forEach(group -> group.faults(faults));
    }

    void peace() {
        faults(Faults.none());
        draining.clear();
        lost.clear();
        mend();
    }

    @Override
    public void close() {
        groups.values().forEach(GroupStores::close);
    }
}
