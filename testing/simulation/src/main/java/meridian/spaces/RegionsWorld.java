package meridian.spaces;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.access.AccessConfig;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.raft.Member;
import meridian.raft.RaftConfig;
import meridian.store.GroupControl;
import meridian.store.Store;
import meridian.store.StoreConfig;
import meridian.store.simulation.GroupStores;
import meridian.testkit.Faults;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedGroup;
import meridian.testkit.Simulation;

/**
 * Simulated nodes in regions, each with the system group and the groups of the spaces in its catalogue. Stores,
 * catalogue, its changes and the placement are real. {@link #maintain} replaces {@link GroupHost}, which needs threads.
 */
final class RegionsWorld implements AutoCloseable {
    static final List<String> REGIONS = List.of("eu", "us", "ap");

    private static final int NODES = 5;
    private static final Duration REFRESH = Duration.ofMillis(250);
    private static final SpacesConfig CONFIG =
            new SpacesConfig(15, 16 << 20, REFRESH, 1, Duration.ofMinutes(10), Duration.ofMinutes(10));
    private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(true);

    private final Simulation simulation;
    private final SeededRandomness randomness;
    private final Path folder;
    private final List<Member> members =
            IntStream.range(0, NODES).mapToObj(RegionsWorld::member).toList();
    private final GroupStores first;
    private final Map<Integer, GroupStores> groups = new TreeMap<>();
    private final List<Link> cut = new ArrayList<>();

    /** The ids of the groups whose folder a node has deleted. This survives a crash. */
    private final Map<NodeId, Set<Integer>> retired = new HashMap<>();

    /** Each node's catalogue change in flight. */
    private final Map<NodeId, CompletableFuture<?>> announcements = new HashMap<>();

    private Faults faults = Faults.harsh();

    private record Link(NodeId from, NodeId to) {}

    /** The group and store with which a node serves a space. */
    record Served(int group, Store store) {}

    RegionsWorld(Simulation simulation, Path folder) {
        this.simulation = simulation;
        this.randomness = simulation.fork();
        this.folder = folder;
        this.first = group(0, members);
        for (NodeId node : nodes()) {
            first.open(node);
            maintainRegularly(node);
        }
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

    private GroupStores group(int number, List<Member> founders) {
        return groups.computeIfAbsent(number, _ -> {
            GroupStores stores = new GroupStores(simulation, folder.resolve("group-" + number), founders);
            stores.group().faults(faults);
            cut.forEach(link -> stores.group().cut(link.from, link.to));
            return stores;
        });
    }

    /** Empty while the node is down. */
    Optional<CatalogueChanges> changes(NodeId node) {
        RaftConfig raft = RaftConfig.of(folder, "simulated", members.get(nodes().indexOf(node)), members);
        return first.at(node)
                .map(control -> new CatalogueChanges(
                        new SystemGroup(control, raft, StoreConfig.DEFAULT, AccessConfig.DEFAULT, Set::of, Set::of),
                        CONFIG));
    }

    /** The nodes that would respond to the node's census. */
    Map<NodeId, NodeState> receivedBy(NodeId node) {
        return nodes().stream()
                .filter(other -> first.at(other).isPresent())
                .filter(other -> !cut.contains(new Link(node, other)) && !cut.contains(new Link(other, node)))
                .collect(Collectors.toMap(other -> other, _ -> new NodeState(Map.of(), Map.of(), 0)));
    }

    Optional<Served> served(NodeId node, String name) {
        return changes(node)
                .flatMap(changes -> changes.first().catalogue().space(name))
                .flatMap(space -> Optional.ofNullable(groups.get(space.number()))
                        .flatMap(stores -> stores.at(node))
                        .map(control -> new Served(space.number(), control.store())));
    }

    private void maintainRegularly(NodeId node) {
        simulation.after(randomness.between(REFRESH.dividedBy(2), REFRESH), () -> {
            changes(node).ifPresent(changes -> maintain(node, changes));
            maintainRegularly(node);
        });
    }

    private void maintain(NodeId node, CatalogueChanges changes) {
        Catalogue catalogue = changes.first().catalogue();
        Set<Integer> gone = retired.computeIfAbsent(node, _ -> new HashSet<>());
        for (int number = 1; number <= catalogue.lastNumber(); number++) {
            if (catalogue.isDeleted(number) && gone.add(number) && groups.containsKey(number)) {
                groups.get(number).close(node);
            }
        }
        catalogue.spaces().stream()
                .filter(space -> !gone.contains(space.number()))
                .forEach(space -> group(space.number(), space.founders()).open(node));
        Site site = new Site(node, region(node), "local");
        if (announcements.getOrDefault(node, DONE).isDone()) {
            announcements.put(node, catalogue.sites().contains(site) ? changes.release(gone) : changes.announce(site));
        }
        groups.values().forEach(stores -> stores.at(node).ifPresent(GroupControl::catchUp));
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
    private void crash(NodeId node) {
        groups.values().forEach(stores -> stores.crash(node));
        announcements.remove(node);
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
            first.open(node);
        }
        first.group().persist(randomness.pick(nodes()));
    }

    void peace() {
        faults = Faults.none();
        simulated().forEach(group -> group.faults(faults));
        mend();
    }

    @Override
    public void close() {
        groups.values().forEach(GroupStores::close);
    }
}
