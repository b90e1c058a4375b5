package meridian.spaces.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.component.ReplicaVerifier;
import meridian.paxos.Proposer;
import meridian.raft.Member;
import meridian.spaces.Spaces;
import meridian.spaces.SpacesConfig;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Replication;
import meridian.spaces.catalogue.Space;
import meridian.spaces.health.DiskUsage;
import meridian.spaces.health.NodeState;
import meridian.spaces.health.SpaceHealth;
import meridian.store.shard.GroupReport;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Simulation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The real planner and vote changes on a simulated cluster, in rounds of one second. A group is only its members and its size: copying
 * a replica takes several rounds, and sizes fluctuate.
 */
class PlannerTest {
    private static final long SPLIT_SIZE = 4L << 30;
    private static final int QUIET_ROUNDS = 60;
    private static final int ROUNDS_MAX = 3000;

    private final SeededRandomness random = new SeededRandomness(1);
    private final Simulation time = new Simulation(1);
    private final Planner planner = new Planner(
            new SpacesConfig(
                    15,
                    Duration.ofSeconds(1),
                    1,
                    Duration.ZERO,
                    Duration.ZERO,
                    64,
                    SPLIT_SIZE,
                    1000,
                    Duration.ofSeconds(30),
                    Duration.ZERO,
                    ReplicaVerifier.Schedule.NEVER),
            time.ticker());
    private final List<Site> sites = new ArrayList<>();
    private final Set<NodeId> lost = new TreeSet<>();
    private final Map<Integer, Set<NodeId>> voting = new TreeMap<>();
    private final Map<Integer, Long> sizes = new TreeMap<>();
    private Catalogue catalogue = Catalogue.decode(Bytes.EMPTY);
    private int copies;
    private final Map<NodeId, DiskUsage> disks = new HashMap<>();
    private final Map<Integer, Long> requests = new HashMap<>();

    private static Member member(NodeId node) {
        return new Member(node, 1, new Address(node.name(), 1), "", "", false);
    }

    private void grow(int nodes, int regions) {
        while (sites.size() < nodes) {
            sites.add(new Site(new NodeId("n" + sites.size()), "r" + sites.size() % regions, Site.NO_ZONE));
            catalogue = catalogue.with(
                    sites.getLast(),
                    sites.stream().map(site -> member(site.node())).toList());
        }
    }

    /** On the first three nodes, with the sizes that splits leave. */
    private void create(int shards, int regions) {
        create("s", shards, regions);
    }

    private void create(String name, int shards, int regions) {
        catalogue = catalogue.with(new Space(
                1,
                name,
                "r0",
                regions == 1 ? Survival.ZONE : Survival.REGION,
                0,
                0,
                0,
                List.of(),
                Optional.empty(),
                new Replication(3, true, false, false)));
        List<Member> founders =
                sites.stream().limit(3).map(site -> member(site.node())).toList();
        for (int number = 2; number < shards + 2; number++) {
            catalogue = catalogue.with(
                    new Group(number, 1, KeyRange.single(Bytes.utf8("k" + number)), "r" + number % regions, founders));
            voting.put(number, Member.voters(founders));
            sizes.put(number, random.between(SPLIT_SIZE / 2, SPLIT_SIZE));
        }
    }

    private Set<NodeId> voters(Group group) {
        return Objects.requireNonNull(voting.get(group.number()));
    }

    private Set<NodeId> alive() {
        return sites.stream()
                .map(Site::node)
                .filter(node -> !lost.contains(node))
                .collect(Collectors.toSet());
    }

    private NodeId leader(Group group) {
        return Stream.concat(group.nodes().leader().stream(), voters(group).stream())
                .filter(node -> voters(group).contains(node) && !lost.contains(node))
                .findFirst()
                .orElseThrow();
    }

    private Map<NodeId, NodeState> census() {
        Map<NodeId, NodeState> states = new TreeMap<>();
        disks.forEach((node, disk) -> states.put(node, new NodeState(new HashMap<>(), Map.of(), 0, disk)));
        for (Group group : catalogue.assigned()) {
            List<Member> members =
                    voters(group).stream().map(PlannerTest::member).toList();
            OptionalLong size = OptionalLong.of(sizes.getOrDefault(group.number(), 0L) / 100 * random.between(99, 101));
            NodeId leader = leader(group);
            for (NodeId node : voters(group)) {
                GroupReport report = new GroupReport(
                        node,
                        node.equals(leader),
                        1,
                        1,
                        members,
                        1,
                        0,
                        0,
                        List.of(),
                        size,
                        false,
                        0,
                        false,
                        node.equals(leader) ? requests.getOrDefault(group.number(), 0L) : 0);
                states.computeIfAbsent(node, _ -> new NodeState(new HashMap<>(), Map.of(), 0, DiskUsage.UNKNOWN))
                        .groups()
                        .put(group.number(), new NodeState.Progress(1, 1, Proposer.Counts.NONE, Optional.of(report)));
            }
        }
        states.keySet().removeAll(lost);
        return states;
    }

    /** Returns whether anything is under way. */
    private boolean round() {
        time.runFor(Duration.ofSeconds(1));
        Catalogue before = catalogue;
        Set<NodeId> alive = alive();
        catalogue = planner.plan(
                new Placer(sites, alive, lost, (_, _) -> Duration.ZERO),
                new SpaceHealth(catalogue, census()),
                Map.of(),
                sites.stream().map(site -> member(site.node())).toList());
        assertThat(catalogue.assigned().stream()
                        .flatMap(group -> group.voters().stream()
                                .filter(node -> !voters(group).contains(node))))
                .as("a node receives one replica at a time")
                .doesNotHaveDuplicates();
        for (Group group : catalogue.assigned()) {
            Set<NodeId> voters = voters(group);
            VoteChange.next(voters, group.voters(), alive, leader(group)).ifPresent(change -> {
                switch (change) {
                    case VoteChange.Promote(NodeId node) -> copies += random.chance(0.5) && voters.add(node) ? 1 : 0;
                    case VoteChange.Demote(NodeId node) -> voters.remove(node);
                }
            });
        }
        return !catalogue.equals(before) || !catalogue.assigned().stream().allMatch(catalogue::isSettled);
    }

    /** Returns the number of replicas that were copied. */
    private int settle() {
        copies = 0;
        for (int round = 0, quiet = 0; quiet < QUIET_ROUNDS; round++) {
            assertThat(round).as("it settles").isLessThan(ROUNDS_MAX);
            quiet = round() ? 0 : quiet + 1;
        }
        assertThat(Catalogue.decode(catalogue.encode())).isEqualTo(catalogue);
        assertThat(voting.values()).allMatch(voters -> voters.size() == 3 && Collections.disjoint(voters, lost));
        return copies;
    }

    /** How many times the data of three nodes fits, if the fullest node is the limit. */
    private double capacity() {
        Map<NodeId, Long> bytes = new HashMap<>();
        voting.forEach((number, voters) -> voters.forEach(node -> bytes.merge(node, sizes.get(number), Long::sum)));
        return sizes.values().stream().mapToDouble(Long::doubleValue).sum() / Collections.max(bytes.values());
    }

    private long mostLeaders() {
        return Collections.max(catalogue.assigned().stream()
                .collect(Collectors.groupingBy(this::leader, Collectors.counting()))
                .values());
    }

    @ParameterizedTest
    @CsvSource({"6, 24, 1", "6, 48, 3", "12, 96, 1"})
    void capacity_grows_with_the_nodes(int nodes, int shards, int regions) {
        grow(nodes, regions);
        create(shards, regions);

        int copied = settle();

        System.out.printf(
                "%d nodes, %d shards, %d regions: capacity %.2f, at most %d leaders, %d copies%n",
                nodes, shards, regions, capacity(), mostLeaders(), copied);
        assertThat(capacity()).isGreaterThan(0.9 * nodes / 3);
        assertThat((double) copied).as("few replicas move twice").isLessThan(1.2 * 3 * shards * (nodes - 3) / nodes);
        assertThat((double) mostLeaders()).isLessThanOrEqualTo(2.0 * shards / nodes);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    @Tag("long")
    void thirty_nodes_with_500_shards_settle_and_heal_without_oscillating(int regions) {
        capacity_grows_with_the_nodes(30, 500, regions);
        long replicas = catalogue.replicasOn(sites.get(7).node());

        lost.add(sites.get(7).node());
        assertThat((double) settle()).isBetween((double) replicas, 1.5 * replicas);
        lost.clear();
        assertThat((double) settle()).isLessThan(1.5 * replicas);
    }

    @Test
    void replicas_leave_a_disk_that_is_nearly_full_and_avoid_one_with_little_room() {
        grow(6, 1);
        create(12, 1);
        disks.put(sites.get(0).node(), new DiskUsage(1L << 40, 3));
        disks.put(sites.get(5).node(), new DiskUsage(1L << 40, 8));

        settle();

        assertThat(catalogue.replicasByNode())
                .hasSize(4)
                .doesNotContainKeys(sites.get(0).node(), sites.get(5).node());
    }

    @Test
    void busy_shards_spread_over_the_nodes() {
        grow(6, 1);
        create(12, 1);
        sizes.replaceAll((_, _) -> SPLIT_SIZE / 200);
        settle();
        List<Integer> busy = catalogue.assigned().stream()
                .filter(group -> group.voters().contains(sites.getFirst().node()))
                .map(Group::number)
                .limit(2)
                .toList();
        busy.forEach(number -> requests.put(number, 2000L));

        settle();

        assertThat(planner.overloaded(catalogue)).extracting(Group::number).isEqualTo(busy);
        assertThat(planner.overloaded(catalogue).stream().flatMap(group -> group.voters().stream()))
                .doesNotHaveDuplicates();
    }

    @Test
    void a_split_that_a_limit_prevents_is_reported() {
        grow(3, 1);
        create(ModelCluster.CONFIG.replicasMax(), 1);
        sizes.put(2, 2 * SPLIT_SIZE);

        assertThat(new SpaceLimits(ModelCluster.CONFIG, catalogue).problems(new SpaceHealth(catalogue, census())))
                .anyMatch(
                        problem -> !problem.isAdvice() && problem.text().contains("would exceed spaces.replicas-max"));
    }

    @Test
    void a_busy_shard_of_an_internal_space_is_not_split() {
        grow(3, 1);
        create(Spaces.INTERNAL + "files", 1, 1);
        requests.put(2, 2000L);

        settle();

        assertThat(planner.overloaded(catalogue)).isEmpty();
    }
}
