package meridian.spaces;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.paxos.AcceptorId;
import meridian.paxos.Configuration;
import meridian.paxos.Proposer;
import meridian.protocol.PaxosStatus;
import meridian.protocol.RegionStatus;
import meridian.protocol.ReplicaStatus;
import meridian.protocol.ShardStatus;
import meridian.protocol.SpaceStatus;
import meridian.raft.Member;
import meridian.raft.Replicator;
import meridian.store.shard.GroupReport;

/** Computes the current fault tolerance from the voters and the responding nodes. */
record SpaceHealth(Catalogue catalogue, Map<NodeId, NodeState> received) {
    /** @param status receives the fields that are not in the catalogue */
    SpaceStatus describe(SpaceStatus.Builder status, int number, Replicator.Status group) {
        group.members()
                .forEach(member -> status.addReplicas(
                        replica(member.node(), !member.learner(), isReady(number, member, group.committed()))));
        return withTolerance(status, group.leader());
    }

    private ReplicaStatus replica(NodeId node, boolean voter, boolean ready) {
        return ReplicaStatus.newBuilder()
                .setNode(node.name())
                .setRegion(catalogue.region(node))
                .setVoter(voter)
                .setReady(ready)
                .build();
    }

    /** For a space that only some nodes have. It tolerates what each of its shards tolerates. */
    SpaceStatus describe(SpaceStatus.Builder status, Space space) {
        List<ShardStatus> shards = serving(space).stream().map(this::describe).toList();
        List<SpaceStatus> groups = shards.stream().map(ShardStatus::getGroup).toList();
        Map<String, ReplicaStatus> nodes = new TreeMap<>();
        groups.forEach(group -> group.getReplicasList()
                .forEach(replica -> nodes.merge(
                        replica.getNode(),
                        replica,
                        (one, other) -> one.getVoter() && !(other.getVoter() && one.getReady()) ? one : other)));
        nodes.values().stream()
                .map(ReplicaStatus::getRegion)
                .distinct()
                .sorted()
                .filter(region -> groups.stream()
                        .allMatch(group -> spare(
                                        group.getReplicasList(),
                                        each -> !each.getRegion().equals(region))
                                >= 0))
                .forEach(status::addCanLose);
        return status.setCopies(space.replication().copies())
                .setSharded(space.replication().sharded())
                .addAllShards(shards)
                .addAllReplicas(nodes.values())
                .addAllWantedVoters(groups.stream()
                        .flatMap(group -> group.getWantedVotersList().stream())
                        .distinct()
                        .sorted()
                        .toList())
                .setLeader(
                        groups.stream().anyMatch(group -> group.getLeader().isEmpty())
                                ? ""
                                : groups.getFirst().getLeader())
                .setSpareVoters(groups.stream()
                        .mapToInt(SpaceStatus::getSpareVoters)
                        .min()
                        .orElseThrow())
                .build();
    }

    private ShardStatus describe(Group group) {
        int number = group.number();
        Optional<GroupReport> leader = leader(number);
        SpaceStatus.Builder status = SpaceStatus.newBuilder()
                .setHome(group.home())
                .addAllWantedVoters(group.voters().stream().map(NodeId::name).toList());
        leader.ifPresentOrElse(
                report -> report.members().stream()
                        .sorted(Comparator.comparing(Member::node))
                        .forEach(member -> status.addReplicas(replica(
                                member.node(), !member.learner(), isReady(number, member, report.committed())))),
                () -> group.nodes()
                        .all()
                        .forEach(node -> status.addReplicas(
                                replica(node, true, progress(number, node).isPresent()))));
        return ShardStatus.newBuilder()
                .setNumber(number)
                .setStart(ByteString.copyFrom(group.range().start().array()))
                .setEnd(ByteString.copyFrom(group.range().end().array()))
                .setSizeBytes(size(number).orElse(-1))
                .setRequestsPerSecond(reports(number)
                        .mapToLong(GroupReport::requestsPerSecond)
                        .sum())
                .setSplitting(
                        group.isSplitting() || catalogue.group(group.parent()).isPresent())
                .setTransactions(leader.map(GroupReport::transactions).orElse(0))
                .setGroup(withTolerance(status, leader.map(GroupReport::node)))
                .build();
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

    private SpaceStatus withTolerance(SpaceStatus.Builder status, Optional<NodeId> leader) {
        List<ReplicaStatus> replicas = status.getReplicasList();
        replicas.stream()
                .map(ReplicaStatus::getRegion)
                .distinct()
                .sorted()
                .filter(region -> spare(replicas, each -> !each.getRegion().equals(region)) >= 0)
                .forEach(status::addCanLose);
        return status.setSpareVoters(spare(replicas, _ -> true))
                .setLeader(
                        leader.filter(received::containsKey).map(NodeId::name).orElse(""))
                .build();
    }

    /** As above for a Paxos space, which each node serves. */
    SpaceStatus describe(SpaceStatus.Builder status, int number, Configuration paxos, List<Member> members) {
        Stream.concat(members.stream().map(Member::node), paxos.all().stream().map(AcceptorId::node))
                .distinct()
                .sorted()
                .forEach(node -> {
                    Optional<AcceptorId> acceptor = paxos.acceptors().stream()
                            .filter(each -> each.node().equals(node))
                            .findFirst();
                    Proposer.Counts counts = progress(number, node)
                            .map(NodeState.Progress::proposer)
                            .orElse(Proposer.Counts.NONE);
                    status.addReplicas(ReplicaStatus.newBuilder()
                            .setNode(node.name())
                            .setRegion(catalogue.region(node))
                            .setVoter(acceptor.isPresent())
                            .setReady(acceptor.map(each -> responses(number, each))
                                    .orElse(progress(number, node).isPresent()))
                            .setProposals(counts.proposals())
                            .setRounds(counts.rounds())
                            .setConflicts(counts.conflicts())
                            .setFailures(counts.failures()));
                });
        catalogue.sitesOf(members).stream()
                .map(Site::region)
                .distinct()
                .sorted()
                .filter(region -> paxos.spare(each -> responses(number, each)
                                && !catalogue.region(each.node()).equals(region))
                        >= 0)
                .forEach(status::addCanLose);
        return status.clearHome()
                .setSpareVoters(paxos.spare(each -> responses(number, each)))
                .setPaxos(PaxosStatus.newBuilder().setEpoch(paxos.epoch()).setJoint(paxos.isJoint()))
                .build();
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

    /** The number of ready voters beyond a majority, among those that are left. */
    private static int spare(List<ReplicaStatus> replicas, Predicate<ReplicaStatus> left) {
        List<ReplicaStatus> voters =
                replicas.stream().filter(ReplicaStatus::getVoter).toList();
        return (int) voters.stream()
                        .filter(ReplicaStatus::getReady)
                        .filter(left)
                        .count()
                - (voters.size() / 2 + 1);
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

    RegionStatus region(String name, List<Member> members) {
        List<NodeId> nodes = members.stream()
                .map(Member::node)
                .filter(node -> catalogue.region(node).equals(name))
                .toList();
        return RegionStatus.newBuilder()
                .setName(name)
                .setNodes(nodes.size())
                .setNodesUp((int) nodes.stream().filter(received::containsKey).count())
                .putAllRoundTripMillis(roundTripMillis(name))
                .build();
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
