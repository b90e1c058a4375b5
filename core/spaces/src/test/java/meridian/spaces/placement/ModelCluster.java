package meridian.spaces.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.HeartbeatHistory;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.cluster.FailureDetector;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.component.ReplicaVerifier;
import meridian.net.LinkShape;
import meridian.net.LinkStatus;
import meridian.paxos.Proposer;
import meridian.raft.Member;
import meridian.spaces.SpacesConfig;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Replication;
import meridian.spaces.catalogue.Space;
import meridian.spaces.catalogue.SystemVoters;
import meridian.spaces.health.NodeState;
import meridian.spaces.health.Reports;
import meridian.spaces.health.SpaceHealth;
import meridian.store.shard.GroupReport;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Simulation;

/**
 * A simulated cluster with the real planner, vote changes, failure detectors and reports, in rounds of one second. A Raft group is only its
 * voters, since thousands of real stores would not fit into one process. The first node plans, from what has been reported to it.
 */
final class ModelCluster {
    static final SpacesConfig CONFIG = new SpacesConfig(
            15,
            Duration.ofSeconds(1),
            1,
            Duration.ZERO,
            Duration.ofSeconds(30),
            512,
            4L << 30,
            5000,
            Duration.ofHours(2),
            Duration.ZERO,
            ReplicaVerifier.Schedule.NEVER);
    static final int REGIONS = 4;

    private static final Duration ROUND = Duration.ofSeconds(1);
    private static final double LOSS = 0.001;

    final Map<NodeId, Node> running = new TreeMap<>();
    final Map<Integer, Set<NodeId>> voting = new TreeMap<>();
    Catalogue catalogue;
    long copies;
    long updates;
    long reportedReplicas;
    boolean losesMessages;

    private final Simulation simulation = new Simulation(1);
    private final SeededRandomness random = simulation.fork();
    final Planner planner = new Planner(CONFIG, simulation.ticker());
    private final List<Site> sites;
    private final Set<NodeId> members;

    /** The groups whose replicas do not match their catalogue entries yet. */
    private final Set<Integer> reconciling = new TreeSet<>();

    ModelCluster(int nodes, int shards) {
        this(nodes, shards, "s");
    }

    ModelCluster(int nodes, int shards, String name) {
        sites = IntStream.range(0, nodes)
                .mapToObj(i -> new Site(new NodeId("n%03d".formatted(i)), "r" + i % REGIONS, "z" + i % 3))
                .toList();
        members = sites.stream().map(Site::node).collect(Collectors.toSet());
        sites.forEach(site -> running.put(site.node(), new Node(site.node())));
        Space space = new Space(
                1,
                name,
                "r0",
                Survival.REGION,
                0,
                0,
                0,
                List.of(),
                Optional.empty(),
                new Replication(3, true, false, false));
        catalogue = new Catalogue("", 0, sites)
                .with(space)
                .with(IntStream.range(2, shards + 2).mapToObj(this::found).toList());
        voting.put(0, new TreeSet<>(members));
    }

    /** Places a shard in three regions, so that each node shares shards with many others. */
    private Group found(int number) {
        List<Member> founders = IntStream.range(0, 3)
                .mapToObj(i -> member(sites.get((number + i * (1 + REGIONS * (number / sites.size()))) % sites.size())
                        .node()))
                .toList();
        voting.put(number, Member.voters(founders));
        reconciling.add(number);
        return new Group(number, 1, KeyRange.single(Bytes.utf8("k" + number)), "r" + number % REGIONS, founders);
    }

    private static Member member(NodeId node) {
        return new Member(node, 1, new Address(node.name(), 1), "", "", false);
    }

    void lose(String region) {
        running.keySet().removeIf(node -> catalogue.region(node).equals(region));
        reconciling.addAll(catalogue.groups().keySet());
    }

    /** Returns whether anything is under way. */
    boolean round() {
        simulation.runFor(ROUND);
        reconciling.removeIf(number -> reconcile(catalogue.group(number).orElseThrow()));
        running.values().forEach(Node::detect);
        running.values().forEach(node -> node.reports.publish(new HashMap<>(node.replicas)));
        Node leader = running.values().iterator().next();
        Set<NodeId> lost = members.stream()
                .filter(node -> leader.detector.isDeadFor(node, CONFIG.replaceAfter()))
                .collect(Collectors.toSet());
        boolean voted =
                moveVote(0, new SystemVoters(sites, leader.alive, lost).wanted(voters(0), leader.id, ""), leader.id);
        Catalogue before = catalogue;
        catalogue = planner.plan(
                new Placer(sites, leader.alive, lost, (_, _) -> Duration.ZERO),
                new SpaceHealth(before, leader.reports.received()),
                Map.of(),
                List.of());
        catalogue.assigned().stream()
                .filter(group -> !group.equals(before.groups().get(group.number())))
                .forEach(group -> reconciling.add(group.number()));
        return voted || !reconciling.isEmpty();
    }

    Set<NodeId> voters(int group) {
        return Objects.requireNonNull(voting.get(group));
    }

    /** Takes the step of the group's leader, and returns whether none was left. */
    private boolean reconcile(Group group) {
        int number = group.number();
        List<NodeId> live = voters(number).stream().filter(running::containsKey).toList();
        assertThat(live)
                .as("the majority of %s", group)
                .hasSizeGreaterThan(voters(number).size() / 2);
        NodeId leader = group.nodes().leader().filter(live::contains).orElse(live.getFirst());
        boolean changed = moveVote(number, group.voters(), leader);
        List<Member> replicas =
                voters(number).stream().map(ModelCluster::member).toList();
        OptionalLong size = OptionalLong.of(CONFIG.splitSize() / 200 * (100 + number * 37L % 97));
        for (Node node : running.values()) {
            node.replicas.compute(
                    number,
                    (_, _) -> voters(number).contains(node.id)
                            ? new NodeState.Progress(
                                    1,
                                    1,
                                    Proposer.Counts.NONE,
                                    Optional.of(new GroupReport(
                                            node.id,
                                            node.id.equals(leader),
                                            1,
                                            1,
                                            replicas,
                                            1,
                                            0,
                                            0,
                                            List.of(),
                                            size,
                                            false,
                                            0,
                                            false,
                                            0)))
                            : null);
        }
        return !changed;
    }

    /** Copying a replica takes a random number of rounds. */
    private boolean moveVote(int group, Set<NodeId> wanted, NodeId leader) {
        Set<NodeId> voters = voters(group);
        Optional<VoteChange> next = VoteChange.next(voters, wanted, running.keySet(), leader);
        next.ifPresent(change -> {
            switch (change) {
                case VoteChange.Promote(NodeId node) -> copies += random.chance(0.5) && voters.add(node) ? 1 : 0;
                case VoteChange.Demote(NodeId node) -> voters.remove(node);
            }
        });
        return next.isPresent();
    }

    final class Node implements Reports.Peers {
        final Reports reports;
        final Map<Integer, NodeState.Progress> replicas = new HashMap<>();

        private final NodeId id;
        private final FailureDetector detector;
        private final Map<NodeId, HeartbeatHistory> heartbeats = new TreeMap<>();
        private Set<NodeId> alive = Set.of();

        Node(NodeId id) {
            this.id = id;
            this.detector = new FailureDetector(id, Duration.ofSeconds(10), simulation.ticker());
            this.reports = new Reports(id, this, simulation.ticker(), random);
            members.forEach(peer -> heartbeats.put(peer, new HeartbeatHistory(ROUND, simulation.ticker())));
            heartbeats.values().forEach(HeartbeatHistory::connected);
        }

        private void detect() {
            Address address = new Address("peer", 1);
            List<LinkStatus> links = new ArrayList<>();
            heartbeats.forEach((peer, history) -> {
                if (running.containsKey(peer) && !isLost()) {
                    history.heartbeat();
                }
                links.add(new LinkStatus(
                        peer,
                        address,
                        true,
                        false,
                        false,
                        history.phi(),
                        LinkShape.NONE,
                        Optional.of(Duration.ZERO),
                        0,
                        0,
                        0,
                        0));
            });
            detector.poll(members, voters(0), links);
            FailureDetector.View view = detector.view(links);
            alive = members.stream()
                    .filter(peer -> view.roundTripMicros().containsKey(peer.name()))
                    .collect(Collectors.toSet());
            running.values().stream()
                    .filter(peer -> peer != this && !isLost())
                    .forEach(peer ->
                            peer.detector.receive(id, view, simulation.ticker().nanos()));
        }

        private boolean isLost() {
            return losesMessages && random.chance(LOSS);
        }

        @Override
        public Set<NodeId> alive() {
            return alive;
        }

        @Override
        public CompletableFuture<Boolean> send(NodeId to, Reports.Update update) {
            updates++;
            reportedReplicas += update.changed().groups().size();
            Node target = running.get(to);
            return CompletableFuture.completedFuture(
                    target != null && !isLost() && target.reports.receive(update) && !isLost());
        }
    }
}
