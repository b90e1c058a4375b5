package meridian.spaces;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Formats;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.cluster.Residency;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.component.ComponentStatus;
import meridian.component.Problem;
import meridian.paxos.AcceptorId;
import meridian.raft.Member;
import meridian.raft.Replicator;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Space;
import meridian.spaces.health.SpaceHealth;
import meridian.spaces.replica.GroupHost;
import meridian.store.shard.GroupReport;

/**
 * This node's view of whether all spaces work.
 *
 * @param starting see {@link NewShards}
 * @param hidesNames whether to count spaces instead of naming them, because the status needs no login
 */
record SpacesStatus(GroupHost host, SpaceHealth health, Set<NodeId> alive, Set<Integer> starting, boolean hidesNames) {
    private Optional<Replicator.Status> group(Space space) {
        return host.space(space.number()).map(open -> open.store().group());
    }

    private List<String> names(Predicate<Space> test) {
        return health.catalogue().spaces().stream()
                .filter(test)
                .map(Space::name)
                .toList();
    }

    private Stream<Group> started(Space space) {
        return health.serving(space).stream().filter(shard -> !starting.contains(shard.number()));
    }

    List<String> leaderless() {
        return names(space -> space.isEverywhere()
                ? group(space).flatMap(Replicator.Status::leader).isEmpty()
                : started(space)
                        .anyMatch(shard -> health.leader(shard.number()).isEmpty() && !isChangingLeader(shard)));
    }

    /** After a leadership transfer, the old leader's report can arrive before the new one's. That is no fault. */
    private boolean isChangingLeader(Group shard) {
        return health.leader(shard.number()).isEmpty()
                && host.hadLeaderRecently(shard.number())
                && health.missingReplica(shard.number(), shard.voters()).isEmpty();
    }

    /** Those in which a voter is down, or has no replica. */
    List<String> underReplicated() {
        return names(space -> space.isEverywhere()
                ? !voters(space).allMatch(alive::contains)
                : started(space)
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
                && hasRoomForAllVoters(space.residency(KeyRange.ALL))
                && (space.isEverywhere()
                        ? voters(space).count() < VoterPlacement.DOMAINS
                        : health.serving(space).stream()
                                .filter(shard -> hasRoomForAllVoters(space.residency(shard.range())))
                                .flatMap(shard -> health.leader(shard.number()).stream())
                                .anyMatch(leader ->
                                        Member.voters(leader.members()).size() < VoterPlacement.DOMAINS)));
    }

    private boolean hasRoomForAllVoters(Residency residency) {
        return alive.stream()
                        .filter(node -> !residency.restricts()
                                || residency.allows(health.catalogue().region(node)))
                        .limit(VoterPlacement.DOMAINS)
                        .count()
                == VoterPlacement.DOMAINS;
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
        String locked = stalled().isEmpty() ? "" : ", so keys stay locked in " + shown(stalled());
        return degraded(
                        "no leader or majority for ",
                        leaderless(),
                        locked,
                        "Reads and writes in these spaces fail until an election ends, or enough voters are back.",
                        SpacesStatus::withVoters)
                .or(() -> Optional.of(new ComponentStatus(ComponentStatus.State.SYNCING, "catching up"))
                        .filter(_ -> behind))
                .or(() -> degraded(
                        "keys stay locked in ",
                        stalled(),
                        "",
                        "A transaction waits for a group that cannot be reached. Reads and writes of its keys fail until then.",
                        SpacesStatus::withVoters))
                .or(() -> degraded(
                        "the quota is exhausted in ",
                        full(),
                        "",
                        "Puts are refused until keys are deleted and the history is compacted.",
                        problem -> problem.with(
                                "meridian space show " + (hidesNames || full().isEmpty() ? "NAME" : full().getFirst()),
                                "shows the sizes")))
                .or(() -> listing(ComponentStatus.State.DEGRADED, "a voter is missing in ", underReplicated()))
                .or(() -> listing(ComponentStatus.State.DEGRADED, "voters are being added to ", growing()))
                .or(() -> Optional.of(new ComponentStatus(
                                ComponentStatus.State.DEGRADED, "failed to reconcile group " + errors()))
                        .filter(_ -> !host.errors().isEmpty()))
                .or(() -> listing(
                        ComponentStatus.State.SYNCING,
                        "splitting or merging ",
                        names(space ->
                                started(space).count() < health.serving(space).size())))
                .or(() -> listing(
                        ComponentStatus.State.SYNCING,
                        "changing a leader of ",
                        names(space -> started(space).anyMatch(this::isChangingLeader))))
                .or(() -> listing(ComponentStatus.State.READY, "", names(_ -> true)));
    }

    /** The node's log has the errors too. */
    private String errors() {
        return host.errors().entrySet().stream()
                .map(each -> each.getKey() + (hidesNames ? "" : ": " + each.getValue()))
                .collect(Collectors.joining(", "));
    }

    private String shown(List<String> names) {
        return hidesNames ? Formats.count(names.size(), "space") : String.join(", ", names);
    }

    private Optional<ComponentStatus> listing(ComponentStatus.State state, String text, List<String> names) {
        return names.isEmpty() ? Optional.empty() : Optional.of(new ComponentStatus(state, text + shown(names)));
    }

    private Optional<ComponentStatus> degraded(
            String text, List<String> names, String ending, String consequence, UnaryOperator<Problem> advice) {
        String summary = text + shown(names) + ending;
        Problem problem =
                Problem.critical(Character.toUpperCase(summary.charAt(0)) + summary.substring(1), consequence);
        return Optional.of(new ComponentStatus(ComponentStatus.State.DEGRADED, summary).with(advice.apply(problem)))
                .filter(_ -> !names.isEmpty());
    }

    private static Problem withVoters(Problem problem) {
        return problem.with("meridian space list", "shows the voters");
    }
}
