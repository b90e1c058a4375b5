package meridian.spaces.health;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.cluster.VoterPlacement;
import meridian.paxos.AcceptorId;
import meridian.paxos.Configuration;
import meridian.paxos.Proposer;
import meridian.raft.Member;
import meridian.raft.Replicator;
import meridian.spaces.GroupStatus;
import meridian.spaces.SpaceStatus;
import meridian.spaces.Survey;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Space;
import meridian.store.shard.GroupReport;
import org.jspecify.annotations.Nullable;

/** Computes the current fault tolerance from the voters and the responding nodes. */
public record SpaceHealth(Catalogue catalogue, Map<NodeId, NodeState> received, Map<Integer, Reported> byGroup) {
    /** The reports of one group's replicas. */
    static final class Reported {
        private final List<GroupReport> all = new ArrayList<>(VoterPlacement.DOMAINS);
        private @Nullable GroupReport leader;
        private @Nullable GroupReport newestWithSize;
        private long requestsPerSecond;

        private void add(GroupReport report) {
            all.add(report);
            requestsPerSecond += report.requestsPerSecond();
            if (report.leads() && (leader == null || report.term() > leader.term())) {
                leader = report;
            }
            if (report.size().isPresent()
                    && (newestWithSize == null || report.revision() > newestWithSize.revision())) {
                newestWithSize = report;
            }
        }
    }

    private static final Reported NOT_REPORTED = new Reported();

    public SpaceHealth(Catalogue catalogue, Map<NodeId, NodeState> received) {
        this(catalogue, received, new HashMap<>());
        for (NodeState state : received.values()) {
            state.groups()
                    .forEach((number, progress) -> progress.report()
                            .ifPresent(report -> byGroup.computeIfAbsent(number, _ -> new Reported())
                                    .add(report)));
        }
    }

    public SpaceHealth with(Catalogue next) {
        return new SpaceHealth(next, received, byGroup);
    }

    /** Describes a Raft group of which every node has a replica. */
    public GroupStatus describe(int number, String home, List<String> wanted, Replicator.Status group) {
        return GroupStatus.of(
                home,
                group.leader().filter(received::containsKey).map(NodeId::name).orElse(""),
                replicas(number, group.members().stream(), group.committed()),
                wanted);
    }

    private List<GroupStatus.Replica> replicas(int number, Stream<Member> members, long committed) {
        return members.map(member -> replica(member.node(), !member.learner(), isReady(number, member, committed)))
                .toList();
    }

    private GroupStatus.Replica replica(NodeId node, boolean voter, boolean ready) {
        return new GroupStatus.Replica(node.name(), catalogue.region(node), voter, ready, Proposer.Counts.NONE);
    }

    /** Describes the shards of a space that only some nodes have. */
    public List<SpaceStatus.Shard> shards(Space space) {
        return serving(space).stream().map(this::describe).toList();
    }

    private SpaceStatus.Shard describe(Group group) {
        int number = group.number();
        Optional<GroupReport> leader = leader(number);
        GroupStatus status = GroupStatus.of(
                group.home(),
                leader.map(GroupReport::node)
                        .filter(received::containsKey)
                        .map(NodeId::name)
                        .orElse(""),
                leader.map(report -> replicas(
                                number,
                                report.members().stream().sorted(Comparator.comparing(Member::node)),
                                report.committed()))
                        .orElseGet(() -> group.nodes().all().stream()
                                .map(node -> replica(
                                        node, true, progress(number, node).isPresent()))
                                .toList()),
                group.voters().stream().map(NodeId::name).toList());
        boolean merging = group.children().size() == 1 || (group.isMerged() && catalogue.hasParents(group));
        boolean splitting = !merging && (group.isRetiring() || catalogue.hasParents(group));
        return new SpaceStatus.Shard(
                number,
                group.range().start(),
                SpaceStatus.Shard.describe(group.range()),
                size(number).orElse(-1),
                requestsPerSecond(number),
                leader.map(GroupReport::transactions).orElse(0),
                splitting,
                status.activity(splitting, merging),
                status);
    }

    /** The groups that have the keys now, in key order. */
    public List<Group> serving(Space space) {
        return catalogue.groupsOf(space).stream()
                .filter(group -> group.isRetiring()
                        ? !isReplaced(group)
                        : !catalogue.hasParents(group)
                                || isReplaced(catalogue
                                        .group(group.parents().getFirst())
                                        .orElseThrow()))
                .toList();
    }

    private boolean isReplaced(Group parent) {
        return catalogue.retiringWith(parent).stream()
                        .allMatch(number -> reports(number).anyMatch(GroupReport::sealed))
                || parent.children().stream().flatMap(this::reports).findAny().isPresent();
    }

    public Stream<GroupReport> reports(int number) {
        return byGroup.getOrDefault(number, NOT_REPORTED).all.stream();
    }

    public Optional<GroupReport> leader(int number) {
        return Optional.ofNullable(byGroup.getOrDefault(number, NOT_REPORTED).leader);
    }

    public Map<Integer, GroupReport> leaders() {
        Map<Integer, GroupReport> leaders = new HashMap<>();
        byGroup.keySet().forEach(number -> leader(number).ifPresent(leader -> leaders.put(number, leader)));
        return leaders;
    }

    public OptionalLong size(int number) {
        GroupReport report = byGroup.getOrDefault(number, NOT_REPORTED).newestWithSize;
        return report == null ? OptionalLong.empty() : report.size();
    }

    public long requestsPerSecond(int number) {
        return byGroup.getOrDefault(number, NOT_REPORTED).requestsPerSecond;
    }

    public DiskUsage disk(NodeId node) {
        NodeState state = received.get(node);
        return state == null ? DiskUsage.UNKNOWN : state.disk();
    }

    /** Returns one of these nodes that reports no replica of the group. */
    public Optional<NodeId> missingReplica(int number, Set<NodeId> nodes) {
        return nodes.stream().filter(node -> progress(number, node).isEmpty()).findFirst();
    }

    /** Describes a Paxos space, which each node serves. */
    public GroupStatus describe(int number, Configuration paxos, List<Member> members) {
        List<GroupStatus.Replica> replicas = Stream.concat(
                        members.stream().map(Member::node), paxos.all().stream().map(AcceptorId::node))
                .distinct()
                .sorted()
                .map(node -> {
                    Optional<AcceptorId> acceptor = paxos.acceptors().stream()
                            .filter(each -> each.node().equals(node))
                            .findFirst();
                    Optional<NodeState.Progress> progress = progress(number, node);
                    return new GroupStatus.Replica(
                            node.name(),
                            catalogue.region(node),
                            acceptor.isPresent(),
                            acceptor.map(each -> responses(number, each)).orElse(progress.isPresent()),
                            progress.map(NodeState.Progress::proposer).orElse(Proposer.Counts.NONE));
                })
                .toList();
        List<String> canLose = catalogue.sitesOf(members).stream()
                .map(Site::region)
                .distinct()
                .sorted()
                .filter(region -> paxos.spare(each -> responses(number, each)
                                && !catalogue.region(each.node()).equals(region))
                        >= 0)
                .toList();
        return new GroupStatus(
                "",
                "",
                replicas,
                List.of(),
                paxos.spare(each -> responses(number, each)),
                canLose,
                new GroupStatus.Paxos(paxos.epoch(), paxos.isJoint()));
    }

    public Optional<NodeState.Progress> progress(int number, NodeId node) {
        return Optional.ofNullable(received.get(node))
                .map(state -> state.groups().get(number));
    }

    public boolean responses(int number, AcceptorId acceptor) {
        return progress(number, acceptor.node())
                .filter(each -> each.incarnation() == acceptor.incarnation())
                .isPresent();
    }

    public boolean isReady(int number, Member member, long committed) {
        NodeState state = received.get(member.node());
        return state != null && state.isReady(number, member, committed);
    }

    /** Whether it could be elected. */
    public boolean reachesMajority(Member member, Replicator.Status group) {
        NodeState state = received.get(member.node());
        List<Member> voters =
                group.members().stream().filter(each -> !each.learner()).toList();
        return state != null
                && voters.stream()
                                .filter(each -> each.equals(member)
                                        || state.roundTrips().containsKey(each.node()))
                                .count()
                        > voters.size() / 2;
    }

    public Survey.Region region(String name, List<Member> members) {
        List<NodeId> nodes = members.stream()
                .map(Member::node)
                .filter(node -> catalogue.region(node).equals(name))
                .toList();
        return new Survey.Region(
                name,
                nodes.size(),
                (int) nodes.stream().filter(received::containsKey).count(),
                roundTripMillis(name));
    }

    public Map<String, Double> roundTripMillis(String from) {
        Map<String, Double> shortest = new TreeMap<>();
        received.forEach((node, state) -> state.roundTrips().forEach((peer, time) -> {
            if (catalogue.region(node).equals(from) && received.containsKey(peer)) {
                shortest.merge(catalogue.region(peer), time.toNanos() / 1e6, Math::min);
            }
        }));
        return shortest;
    }
}
