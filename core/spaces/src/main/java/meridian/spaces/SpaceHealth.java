package meridian.spaces;

import java.util.List;
import java.util.Map;
import java.util.Optional;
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
import meridian.protocol.SpaceStatus;
import meridian.raft.Member;
import meridian.raft.Replicator;

/** Computes the current fault tolerance from the voters and the responding nodes. */
record SpaceHealth(Catalogue catalogue, Map<NodeId, NodeState> received) {
    /** @param status receives the fields that are not in the catalogue */
    SpaceStatus describe(SpaceStatus.Builder status, int number, Replicator.Status group) {
        for (Member member : group.members()) {
            status.addReplicas(ReplicaStatus.newBuilder()
                    .setNode(member.node().name())
                    .setRegion(catalogue.region(member.node()))
                    .setVoter(!member.learner())
                    .setReady(isReady(number, member, group)));
        }
        List<ReplicaStatus> replicas = status.getReplicasList();
        replicas.stream()
                .map(ReplicaStatus::getRegion)
                .distinct()
                .sorted()
                .filter(region -> spare(replicas, each -> !each.getRegion().equals(region)) >= 0)
                .forEach(status::addCanLose);
        return status.setSpareVoters(spare(replicas, _ -> true))
                .setLeader(group.leader()
                        .filter(received::containsKey)
                        .map(NodeId::name)
                        .orElse(""))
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

    boolean isReady(int number, Member member, Replicator.Status group) {
        NodeState state = received.get(member.node());
        return state != null && state.isReady(number, member, group.committed());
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
