package meridian.spaces;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.command.Json;
import meridian.component.Formats;
import meridian.protocol.RegionStatus;
import meridian.protocol.ReplicaStatus;
import meridian.protocol.SpaceStatus;
import meridian.protocol.SurveyResponse;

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

    /** What is left of a change of voters, such as {@code is promoting n4, then demoting n1}. */
    public static Optional<String> move(SpaceStatus space) {
        List<String> wanted = space.getWantedVotersList();
        List<String> voting = space.getReplicasList().stream()
                .filter(ReplicaStatus::getVoter)
                .map(ReplicaStatus::getNode)
                .toList();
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

    public static ObjectNode json(SurveyResponse survey) {
        ObjectNode json = Json.object();
        ArrayNode spaces = json.putArray("spaces");
        for (SpaceStatus space : survey.getSpacesList()) {
            ArrayNode replicas = spaces.addObject()
                    .put("name", space.getName())
                    .put("kind", space.hasPaxos() ? "paxos" : "raft")
                    .put("epoch", space.getPaxos().getEpoch())
                    .put("joint", space.getPaxos().getJoint())
                    .put("home", space.getHome())
                    .put("survive", space.getSurvive())
                    .put("port", space.getPort())
                    .put("leader", space.getLeader())
                    .put(
                            "leaderRegion",
                            leader(space).map(ReplicaStatus::getRegion).orElse(""))
                    .put("voters", voters(space))
                    .put("move", move(space).orElse(""))
                    .put("spareVoters", space.getSpareVoters())
                    .put("canLose", canLose(space))
                    .put("keepsPromise", keepsPromise(space))
                    .putArray("replicas");
            space.getReplicasList()
                    .forEach(each -> replicas.addObject()
                            .put("node", each.getNode())
                            .put("region", each.getRegion())
                            .put("voter", each.getVoter())
                            .put("proposals", each.getProposals())
                            .put("rounds", each.getRounds())
                            .put("conflicts", each.getConflicts())
                            .put("failures", each.getFailures())
                            .put("ready", each.getReady()));
        }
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
