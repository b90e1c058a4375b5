package meridian.spaces;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.component.ComponentStatus;
import meridian.component.Problem;
import meridian.paxos.AcceptorId;
import meridian.raft.Member;
import meridian.raft.Replicator;
import meridian.store.shard.GroupReport;

/** This node's view of whether all spaces work. */
record SpacesStatus(GroupHost host, SpaceHealth health, Set<NodeId> alive) {
    private Optional<Replicator.Status> group(Space space) {
        return host.space(space.number()).map(open -> open.store().group());
    }

    private List<String> names(Predicate<Space> test) {
        return health.catalogue().spaces().stream()
                .filter(test)
                .map(Space::name)
                .toList();
    }

    List<String> leaderless() {
        return names(space -> space.isEverywhere()
                ? group(space).flatMap(Replicator.Status::leader).isEmpty()
                : health.serving(space).stream()
                        .anyMatch(shard -> health.leader(shard.number()).isEmpty()));
    }

    /** Those in which a voter is down, or has no replica. */
    List<String> underReplicated() {
        return names(space -> space.isEverywhere()
                ? !voters(space).allMatch(alive::contains)
                : health.serving(space).stream()
                        .anyMatch(shard -> health.leader(shard.number())
                                .filter(leader -> leader.members().stream()
                                        .anyMatch(member -> !member.learner()
                                                && !(alive.contains(member.node())
                                                        && health.isReady(shard.number(), member, 0))))
                                .isPresent()));
    }

    /** Those that have fewer voters than the cluster now has room for. */
    private List<String> growing() {
        return names(space -> space.survival() == Survival.NODE
                && alive.size() >= VoterPlacement.DOMAINS
                && (space.isEverywhere()
                        ? voters(space).count() < VoterPlacement.DOMAINS
                        : health.serving(space).stream()
                                .flatMap(shard -> health.leader(shard.number()).stream())
                                .anyMatch(leader ->
                                        Member.voters(leader.members()).size() < VoterPlacement.DOMAINS)));
    }

    List<String> stalled() {
        return names(space -> health.serving(space).stream()
                .flatMap(shard -> health.reports(shard.number()))
                .anyMatch(GroupReport::stalled));
    }

    List<String> full() {
        return names(space -> space.replication().full());
    }

    private Stream<NodeId> voters(Space space) {
        return space.paxos()
                .map(paxos -> paxos.acceptors().stream().map(AcceptorId::node))
                .orElseGet(() -> group(space).stream().flatMap(group -> Member.voters(group.members()).stream()));
    }

    /** Empty if there is only the default space, and it has caught up. */
    Optional<ComponentStatus> status() {
        boolean behind = Stream.concat(
                        Stream.of(0), health.catalogue().spaces().stream().map(Space::number))
                .flatMap(number -> host.group(number).stream())
                .anyMatch(group -> group.store().age().isEmpty());
        // An anchor without a majority also affects spaces that have theirs.
        List<String> unavailable = Stream.concat(
                        leaderless().stream(),
                        stalled().stream()
                                .filter(_ -> !leaderless().isEmpty())
                                .map(name -> "so keys stay locked in " + name))
                .toList();
        return degraded(
                        "no leader or majority for ",
                        unavailable,
                        "Reads and writes in these spaces fail until an election ends, or enough voters are back.",
                        SpacesStatus::withVoters)
                .or(() -> Optional.of(new ComponentStatus(ComponentStatus.State.SYNCING, "catching up"))
                        .filter(_ -> behind))
                .or(() -> degraded(
                        "keys stay locked in ",
                        stalled(),
                        "A transaction waits for a group that cannot be reached. Reads and writes of its keys fail until then.",
                        SpacesStatus::withVoters))
                .or(() -> degraded(
                        "the quota is exhausted in ",
                        full(),
                        "Puts are refused until keys are deleted and the history is compacted.",
                        problem -> problem.with("meridian space show " + full().getFirst(), "shows the sizes")))
                .or(() -> listing(ComponentStatus.State.DEGRADED, "a voter is missing in ", underReplicated()))
                .or(() -> listing(ComponentStatus.State.DEGRADED, "voters are being added to ", growing()))
                .or(() -> listing(
                        ComponentStatus.State.DEGRADED,
                        "failed to reconcile group ",
                        host.errors().entrySet().stream()
                                .map(each -> each.getKey() + ": " + each.getValue())
                                .toList()))
                .or(() -> listing(ComponentStatus.State.READY, "", names(_ -> true)));
    }

    private static Optional<ComponentStatus> listing(ComponentStatus.State state, String text, List<String> names) {
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(new ComponentStatus(state, text + String.join(", ", names)));
    }

    private static Optional<ComponentStatus> degraded(
            String text, List<String> names, String consequence, UnaryOperator<Problem> advice) {
        String title = Character.toUpperCase(text.charAt(0)) + text.substring(1) + String.join(", ", names);
        return listing(ComponentStatus.State.DEGRADED, text, names)
                .map(status -> status.with(advice.apply(Problem.critical(title, consequence))));
    }

    private static Problem withVoters(Problem problem) {
        return problem.with("meridian space list", "shows the voters");
    }
}
