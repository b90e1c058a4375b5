package meridian.spaces;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.paxos.AcceptorId;
import meridian.paxos.Configuration;
import meridian.paxos.Proposer;
import meridian.raft.Member;
import meridian.raft.Replicator;
import meridian.store.shard.GroupReport;

/** Computes the current fault tolerance from the voters and the responding nodes. */
record SpaceHealth(Catalogue catalogue, Map<NodeId, NodeState> received) {
    /** Describes a Raft group of which every node has a replica. */
    GroupStatus describe(int number, String home, List<String> wanted, Replicator.Status group) {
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
    List<SpaceStatus.Shard> shards(Space space) {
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
        boolean splitting =
                group.isSplitting() || catalogue.group(group.parent()).isPresent();
        return new SpaceStatus.Shard(
                number,
                group.range().start(),
                SpaceStatus.Shard.describe(group.range()),
                size(number).orElse(-1),
                reports(number).mapToLong(GroupReport::requestsPerSecond).sum(),
                leader.map(GroupReport::transactions).orElse(0),
                splitting,
                status.activity(splitting),
                status);
    }

    /** The groups that have the keys now, in key order. */
    List<Group> serving(Space space) {
        return catalogue.groupsOf(space).stream()
                .filter(group -> group.isSplitting()
                        ? !isSealed(group)
                        : catalogue.group(group.parent()).map(this::isSealed).orElse(true))
                .toList();
    }

    private boolean isSealed(Group parent) {
        return reports(parent.number()).anyMatch(GroupReport::sealed)
                || parent.children().stream().flatMap(this::reports).findAny().isPresent();
    }

    Stream<GroupReport> reports(int number) {
        return received.values().stream()
                .map(state -> state.groups().get(number))
                .filter(Objects::nonNull)
                .flatMap(progress -> progress.report().stream());
    }

    Optional<GroupReport> leader(int number) {
        return reports(number).filter(GroupReport::leads).max(Comparator.comparingLong(GroupReport::term));
    }

    OptionalLong size(int number) {
        return reports(number)
                .filter(report -> report.size().isPresent())
                .max(Comparator.comparingLong(GroupReport::revision))
                .map(GroupReport::size)
                .orElse(OptionalLong.empty());
    }

    /** Describes a Paxos space, which each node serves. */
    GroupStatus describe(int number, Configuration paxos, List<Member> members) {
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

    Optional<NodeState.Progress> progress(int number, NodeId node) {
        return Optional.ofNullable(received.get(node))
                .map(state -> state.groups().get(number));
    }

    boolean responses(int number, AcceptorId acceptor) {
        return progress(number, acceptor.node())
                .filter(each -> each.incarnation() == acceptor.incarnation())
                .isPresent();
    }

    boolean isReady(int number, Member member, long committed) {
        NodeState state = received.get(member.node());
        return state != null && state.isReady(number, member, committed);
    }

    /** Whether it could be elected. */
    boolean reachesMajority(Member member, Replicator.Status group) {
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

    Survey.Region region(String name, List<Member> members) {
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

    Map<String, Double> roundTripMillis(String from) {
        Map<String, Double> shortest = new TreeMap<>();
        received.forEach((node, state) -> state.roundTrips().forEach((peer, time) -> {
            if (catalogue.region(node).equals(from) && received.containsKey(peer)) {
                shortest.merge(catalogue.region(peer), time.toNanos() / 1e6, Math::min);
            }
        }));
        return shortest;
    }
}
