package meridian.spaces;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.component.Formats;
import meridian.protocol.RegionStatus;
import meridian.protocol.ReplicaStatus;
import meridian.protocol.ShardStatus;
import meridian.protocol.SpaceStatus;
import meridian.protocol.SurveyResponse;
import meridian.server.Json;

/** Formats a survey, for both commands and the console. */
public final class SpaceHealthText {
    private SpaceHealthText() {}

    /** Such as {@code ap 1, eu 2, us 1 of 2}: how many are ready. */
    public static String voters(SpaceStatus space) {
        Map<String, List<ReplicaStatus>> byRegion = space.getReplicasList().stream()
                .filter(ReplicaStatus::getVoter)
                .collect(Collectors.groupingBy(ReplicaStatus::getRegion, TreeMap::new, Collectors.toList()));
        return byRegion.entrySet().stream()
                .map(region -> {
                    long ready = region.getValue().stream()
                            .filter(ReplicaStatus::getReady)
                            .count();
                    return region.getKey() + " " + ready
                            + (ready < region.getValue().size()
                                    ? " of " + region.getValue().size()
                                    : "");
                })
                .collect(Collectors.joining(", "));
    }

    public static Optional<ReplicaStatus> leader(SpaceStatus space) {
        return space.getReplicasList().stream()
                .filter(each -> each.getNode().equals(space.getLeader()))
                .findFirst();
    }

    /** The space's shards, or the space itself if all nodes have it. */
    public static List<SpaceStatus> groups(SpaceStatus space) {
        return space.getShardsCount() == 0
                ? List.of(space)
                : space.getShardsList().stream().map(ShardStatus::getGroup).toList();
    }

    /** Such as {@code [a, m)}. */
    public static String range(ShardStatus shard, SpaceStatus space) {
        if (shard.getStart().isEmpty() && shard.getEnd().isEmpty()) {
            return space.getShardsCount() == 1 ? "all keys" : "hidden";
        }
        return "[" + key(shard.getStart()) + ", " + key(shard.getEnd()) + ")";
    }

    private static String key(ByteString key) {
        if (key.isEmpty()) {
            return "...";
        }
        boolean printable = key.isValidUtf8() && key.toStringUtf8().chars().noneMatch(Character::isISOControl);
        return printable ? key.toStringUtf8() : "0x" + HexFormat.of().formatHex(key.toByteArray());
    }

    /** Such as {@code moving from n1 to n4}; empty if nothing is wrong or under way. */
    public static String activity(ShardStatus shard) {
        SpaceStatus group = shard.getGroup();
        List<String> wanted = group.getWantedVotersList();
        String move = Stream.concat(
                        step("from", nodes(group, _ -> true), wanted),
                        step("to", wanted, nodes(group, ReplicaStatus::getVoter)))
                .collect(Collectors.joining(" "));
        return Stream.of(
                        Stream.of("no leader").filter(_ -> group.getLeader().isEmpty()),
                        step("not ready on", nodes(group, each -> each.getVoter() && !each.getReady()), List.of()),
                        Stream.of("splitting").filter(_ -> shard.getSplitting()),
                        Stream.of("moving " + move).filter(_ -> !move.isEmpty()))
                .flatMap(each -> each)
                .collect(Collectors.joining(", "));
    }

    public static List<String> nodes(SpaceStatus group, Predicate<ReplicaStatus> test) {
        return group.getReplicasList().stream()
                .filter(test)
                .map(ReplicaStatus::getNode)
                .toList();
    }

    /** What is left of a change of voters, such as {@code is promoting n4, then demoting n1}. */
    public static Optional<String> move(SpaceStatus space) {
        if (space.getShardsCount() > 1) {
            long moving = groups(space).stream()
                    .filter(group -> move(group).isPresent())
                    .count();
            return moving == 0 ? Optional.empty() : Optional.of("is moving " + Formats.count(moving, "shard"));
        }
        List<String> wanted = space.getWantedVotersList();
        List<String> voting = nodes(space, ReplicaStatus::getVoter);
        String steps = Stream.concat(step("promoting", wanted, voting), step("demoting", voting, wanted))
                .collect(Collectors.joining(", then "));
        return wanted.isEmpty() || voting.isEmpty() || steps.isEmpty() ? Optional.empty() : Optional.of("is " + steps);
    }

    private static Stream<String> step(String verb, List<String> nodes, List<String> except) {
        List<String> affected =
                nodes.stream().filter(node -> !except.contains(node)).toList();
        return affected.isEmpty() ? Stream.empty() : Stream.of(verb + " " + Formats.list(affected));
    }

    public static String canLose(SpaceStatus space) {
        if (space.getReplicasCount() == 0) {
            return "not open on this node";
        }
        if (space.getSpareVoters() < 0) {
            return "has no majority";
        }
        if (survivesAnyRegion(space)) {
            return "any region";
        }
        List<String> losses = new ArrayList<>(space.getCanLoseList());
        losses.removeIf(region -> space.getReplicasList().stream()
                .noneMatch(each -> each.getReady() && each.getRegion().equals(region)));
        if (space.getSpareVoters() > 0) {
            losses.addFirst("any node");
        }
        return losses.isEmpty() ? "no voter" : String.join(" or ", losses);
    }

    private static boolean survivesAnyRegion(SpaceStatus space) {
        return space.getSpareVoters() > 0
                && space.getReplicasList().stream()
                        .allMatch(each -> space.getCanLoseList().contains(each.getRegion()));
    }

    /** Whether it currently meets its survival goal. */
    private static boolean keepsPromise(SpaceStatus space) {
        return switch (space.getSurvive()) {
            case "region" -> survivesAnyRegion(space);
            case "node" -> space.getSpareVoters() >= (space.getReplicasCount() < 3 ? 0 : 1);
            case "zone" -> space.getSpareVoters() > 0;
            default -> space.getSpareVoters() >= 0;
        };
    }

    public static boolean isLedFromHome(SpaceStatus group) {
        return leader(group)
                .filter(leader -> leader.getRegion().equals(group.getHome()))
                .isPresent();
    }

    private static SpaceKind.Shard status(ShardStatus shard, SpaceStatus space) {
        SpaceStatus group = shard.getGroup();
        return new SpaceKind.Shard(
                shard.getNumber(),
                range(shard, space),
                shard.getSizeBytes(),
                shard.getRequestsPerSecond(),
                shard.getTransactions(),
                group.getHome(),
                group.getLeader(),
                activity(shard),
                nodes(group, ReplicaStatus::getVoter),
                nodes(group, ReplicaStatus::getReady),
                group.getWantedVotersList());
    }

    public static SpaceKind.Status status(SpaceStatus space) {
        return new SpaceKind.Status(
                space.getName(),
                space.hasPaxos() ? "paxos" : "raft",
                space.getPaxos().getEpoch(),
                space.getPaxos().getJoint(),
                space.getHome(),
                space.getSurvive(),
                space.getPort(),
                space.getLeader(),
                leader(space).map(ReplicaStatus::getRegion).orElse(""),
                voters(space),
                move(space).orElse(""),
                space.getSpareVoters(),
                canLose(space),
                keepsPromise(space),
                space.getReplicasList().stream()
                        .map(each -> new SpaceKind.Replica(
                                each.getNode(),
                                each.getRegion(),
                                each.getVoter(),
                                each.getProposals(),
                                each.getRounds(),
                                each.getConflicts(),
                                each.getFailures(),
                                each.getReady()))
                        .toList(),
                space.getSharded(),
                space.getReadLeases(),
                space.getCopies(),
                space.getShardsList().stream()
                        .map(shard -> status(shard, space))
                        .toList());
    }

    public static ObjectNode json(SurveyResponse survey) {
        ObjectNode json = Json.object();
        json.set(
                "spaces",
                Json.tree(survey.getSpacesList().stream()
                        .map(SpaceHealthText::status)
                        .toList()));
        ArrayNode regions = json.putArray("regions");
        for (RegionStatus region : survey.getRegionsList()) {
            ObjectNode trips = regions.addObject()
                    .put("name", region.getName())
                    .put("nodes", region.getNodes())
                    .put("up", region.getNodesUp())
                    .putObject("roundTripMillis");
            region.getRoundTripMillisMap().forEach(trips::put);
        }
        return json;
    }
}
