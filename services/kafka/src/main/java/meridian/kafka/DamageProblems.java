package meridian.kafka;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import meridian.base.Formats;
import meridian.component.Problem;
import meridian.kafka.repair.Damage.State;
import meridian.kafka.repair.Election.Obstacle;
import meridian.kafka.repair.LocalReplicas.Entry;
import meridian.kafka.repair.PartitionId;

/**
 * Describes damaged replicas for the status and for {@code doctor}.
 *
 * @param showsNames the status needs no login, so with access control it names no topics
 */
record DamageProblems(String node, boolean showsNames) {
    private static final int NAMES_MAX = 30;
    private static final String ACCEPT = "meridian kafka accept-loss TOPIC";

    static boolean isDegraded(List<Entry> damaged) {
        return damaged.stream().anyMatch(each -> each.state() != State.REPAIRED && each.state() != State.ACCEPTED);
    }

    static long countReported(List<Entry> damaged) {
        return damaged.stream()
                .filter(each -> each.state() != State.REPLACING && each.state() != State.ACCEPTED)
                .count();
    }

    List<Problem> of(List<Entry> damaged, Map<PartitionId, Obstacle> obstacles) {
        List<Problem> problems = new ArrayList<>();
        add(
                problems,
                with(obstacles, Obstacle.NO_INTACT_REPLICA),
                Problem.critical(
                                "Kafka partitions have no intact replica",
                                "They stay offline, because each replica may lack acknowledged messages.")
                        .with(ACCEPT, "Continues with the longest log that is left."));
        add(
                problems,
                with(obstacles, Obstacle.MISSING_REPLICA),
                Problem.critical(
                                "Kafka partitions wait for a replica",
                                "A broker that is down may have their newest messages. Start it.")
                        .with(ACCEPT, "Only if it cannot return. Continues with the longest log that is left."));
        add(
                problems,
                in(damaged, State.LOST),
                Problem.critical(
                                "Kafka on " + node + " has lost messages",
                                "Files were damaged or missing, and no other replica had their messages. What is left"
                                        + " of them is in the files *.damaged of each partition's folder.")
                        .with(ACCEPT, "Deletes those files, and ends this report."));
        add(
                problems,
                in(damaged, State.FOUND),
                Problem.critical(
                                "Kafka on " + node + " has unreadable messages",
                                "The broker restarts and fetches them again as soon as another replica is in sync.")
                        .with(ACCEPT, "Only if there is no other replica. Ends this report."));
        add(
                problems,
                in(damaged, State.FETCHING),
                Problem.warning(
                        "Kafka replicas on " + node + " are damaged",
                        "The damaged files are set aside until their messages have been fetched again."));
        add(
                problems,
                in(damaged, State.REPAIRED),
                Problem.warning(
                        "Kafka replicas on " + node + " were damaged",
                        "They have been fetched again from the other brokers. Check the machine's memory and disk."));
        return problems;
    }

    private static List<PartitionId> in(List<Entry> damaged, State state) {
        return damaged.stream()
                .filter(each -> each.state() == state)
                .map(Entry::id)
                .toList();
    }

    private static List<PartitionId> with(Map<PartitionId, Obstacle> obstacles, Obstacle obstacle) {
        return obstacles.keySet().stream()
                .filter(id -> obstacles.get(id) == obstacle)
                .toList();
    }

    private void add(List<Problem> problems, List<PartitionId> partitions, Problem problem) {
        if (!partitions.isEmpty()) {
            problems.add(new Problem(
                    problem.severity(),
                    problem.component(),
                    problem.title(),
                    problem.text() + " " + names(partitions),
                    problem.remedy(),
                    problem.page()));
        }
    }

    private String names(List<PartitionId> partitions) {
        if (!showsNames) {
            return "The log of " + node + " names the partitions.";
        }
        List<String> names = new ArrayList<>(partitions.stream()
                .map(PartitionId::toString)
                .sorted()
                .limit(NAMES_MAX)
                .toList());
        if (partitions.size() > NAMES_MAX) {
            names.add((partitions.size() - NAMES_MAX) + " more");
        }
        return "This concerns " + Formats.list(names) + ".";
    }
}
