package meridian.spaces;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Formats;
import meridian.paxos.Proposer;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of one replication group, or a summary of those of all shards of a space.
 *
 * @param leader empty while there is none
 * @param wanted the nodes that are to vote; empty while that is not decided, and in the default space and in Paxos spaces
 * @param spareVoters how many more voters can fail; negative without a majority
 * @param canLose the regions whose individual loss leaves a majority
 * @param paxos null in a Raft group
 */
public record GroupStatus(
        String home,
        String leader,
        List<Replica> replicas,
        List<String> wanted,
        int spareVoters,
        List<String> canLose,
        @Nullable Paxos paxos) {
    /**
     * @param voter in a Paxos space, whether it is an acceptor
     * @param ready whether it responds, and has caught up
     * @param proposer in a Paxos space, the counts since the node started
     */
    public record Replica(String node, String region, boolean voter, boolean ready, Proposer.Counts proposer) {}

    /** @param joint whether its keys are being copied to other acceptors */
    public record Paxos(long epoch, boolean joint) {}

    /** Describes a Raft group. */
    public static GroupStatus of(String home, String leader, List<Replica> replicas, List<String> wanted) {
        return new GroupStatus(
                home,
                leader,
                replicas,
                wanted,
                spare(replicas, _ -> true),
                regions(replicas).filter(region -> survives(replicas, region)).toList(),
                null);
    }

    /** Summarizes the shards of a space, which tolerates what each of them tolerates. */
    static GroupStatus ofShards(String home, List<GroupStatus> shards) {
        Map<String, Replica> nodes = new TreeMap<>();
        shards.stream()
                .flatMap(shard -> shard.replicas.stream())
                .forEach(replica -> nodes.merge(
                        replica.node, replica, (one, other) -> one.voter && !(other.voter && one.ready) ? one : other));
        return new GroupStatus(
                home,
                shards.stream().anyMatch(shard -> shard.leader.isEmpty()) ? "" : shards.getFirst().leader,
                List.copyOf(nodes.values()),
                shards.stream()
                        .flatMap(shard -> shard.wanted.stream())
                        .distinct()
                        .sorted()
                        .toList(),
                shards.stream().mapToInt(GroupStatus::spareVoters).min().orElseThrow(),
                regions(nodes.values())
                        .filter(region -> shards.stream().allMatch(shard -> survives(shard.replicas, region)))
                        .toList(),
                null);
    }

    private static Stream<String> regions(Collection<Replica> replicas) {
        return replicas.stream().map(Replica::region).distinct().sorted();
    }

    private static boolean survives(List<Replica> replicas, String lostRegion) {
        return spare(replicas, each -> !each.region.equals(lostRegion)) >= 0;
    }

    /** Returns the number of ready voters beyond a majority, among those that are left. */
    private static int spare(List<Replica> replicas, Predicate<Replica> left) {
        List<Replica> voters = replicas.stream().filter(Replica::voter).toList();
        return (int) voters.stream().filter(Replica::ready).filter(left).count() - (voters.size() / 2 + 1);
    }

    public List<String> nodes(Predicate<Replica> test) {
        return replicas.stream().filter(test).map(Replica::node).toList();
    }

    public Optional<String> leaderRegion() {
        return replicas.stream()
                .filter(each -> each.node.equals(leader))
                .map(Replica::region)
                .findFirst();
    }

    public boolean ledFromHome() {
        return leaderRegion().equals(Optional.of(home));
    }

    public boolean changesAcceptors() {
        return paxos != null && paxos.joint;
    }

    boolean survivesAnyRegion() {
        return spareVoters > 0 && replicas.stream().allMatch(each -> canLose.contains(each.region));
    }

    /** Returns how many voters are ready in each region, such as {@code ap 1, eu 2, us 1 of 2}. */
    String votersByRegion() {
        return regions(replicas.stream().filter(Replica::voter).toList())
                .map(region -> {
                    Predicate<Replica> votes = each -> each.voter && each.region.equals(region);
                    int ready = nodes(votes.and(Replica::ready)).size();
                    int all = nodes(votes).size();
                    return region + " " + ready + (ready < all ? " of " + all : "");
                })
                .collect(Collectors.joining(", "));
    }

    /** Returns what may fail, such as {@code any node or eu}. */
    String tolerance() {
        if (replicas.isEmpty()) {
            return "not open on this node";
        }
        if (spareVoters < 0) {
            return "has no majority";
        }
        if (survivesAnyRegion()) {
            return "any region";
        }
        List<String> losses = new ArrayList<>(canLose);
        losses.removeIf(region ->
                nodes(each -> each.ready && each.region.equals(region)).isEmpty());
        if (spareVoters > 0) {
            losses.addFirst("any node");
        }
        return losses.isEmpty() ? "no voter" : String.join(" or ", losses);
    }

    /** Returns what is left of a change of voters, such as {@code is promoting n4, then demoting n1}. */
    public Optional<String> move() {
        List<String> voting = nodes(Replica::voter);
        String steps = Stream.concat(step("promoting", wanted, voting), step("demoting", voting, wanted))
                .collect(Collectors.joining(", then "));
        return wanted.isEmpty() || voting.isEmpty() || steps.isEmpty() ? Optional.empty() : Optional.of("is " + steps);
    }

    /** Returns the state of a shard, such as {@code moving from n1 to n4}; empty if nothing is wrong or in progress. */
    public String activity(boolean splitting, boolean merging) {
        String move = Stream.concat(step("from", nodes(_ -> true), wanted), step("to", wanted, nodes(Replica::voter)))
                .collect(Collectors.joining(" "));
        return Stream.of(
                        Stream.of("no leader").filter(_ -> leader.isEmpty()),
                        step("not ready on", nodes(each -> each.voter && !each.ready), List.of()),
                        Stream.of("splitting").filter(_ -> splitting),
                        Stream.of("merging").filter(_ -> merging),
                        Stream.of("moving " + move).filter(_ -> !move.isEmpty()))
                .flatMap(each -> each)
                .collect(Collectors.joining(", "));
    }

    private static Stream<String> step(String verb, List<String> nodes, List<String> except) {
        List<String> affected =
                nodes.stream().filter(node -> !except.contains(node)).toList();
        return affected.isEmpty() ? Stream.empty() : Stream.of(verb + " " + Formats.list(affected));
    }
}
