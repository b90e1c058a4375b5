package meridian.kafka.repair;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * The new leader of a partition whose eligible replicas have all stopped uncleanly: the one with the longest log.
 *
 * @param inSync the replicas that have this log; the first one leads
 */
public record Election(Leaderless partition, List<Log> inSync) {
    /** A leader begins with all committed messages, so a log with a later epoch lacks none of an earlier one. */
    private static final Comparator<Log> LENGTH =
            Comparator.comparingInt(Log::epoch).thenComparingLong(Log::end);

    /**
     * @param epoch Kafka's partition epoch, which counts all changes of the partition
     * @param replicas the broker ids, with the preferred leader first
     * @param eligible the replicas that had all committed messages before they stopped
     */
    public record Leaderless(PartitionId id, int epoch, List<Integer> replicas, List<Integer> eligible) {}

    /**
     * What a broker has of a partition.
     *
     * @param epoch the leader epoch of the last batch, or -1 if the log is empty
     * @param start the offset before which all messages have expired
     * @param end the offset after the last message
     * @param damaged whether the broker knows that it has lost messages. It may also have lost some without knowing
     */
    public record Log(PartitionId id, int broker, long brokerEpoch, int epoch, long start, long end, boolean damaged) {}

    /** Why there is no election yet. */
    public enum Obstacle {
        NONE,
        /** A replica that may have the longest log has not responded. */
        MISSING_REPLICA,
        /** All replicas that had the committed messages may be damaged. */
        NO_INTACT_REPLICA
    }

    /**
     * Decides whether the longest of these logs has all committed messages, provided that at most one replica has lost
     * some without knowing.
     *
     * @param starting the brokers that are worth waiting for, although they are not needed
     */
    public static Obstacle obstacle(Leaderless partition, Collection<Log> logs, Set<Integer> starting) {
        List<Integer> heard = logs.stream().map(Log::broker).toList();
        List<Integer> missing =
                partition.replicas.stream().filter(id -> !heard.contains(id)).toList();
        if (heard.size() < 2
                || missing.stream().anyMatch(id -> partition.eligible.contains(id) || starting.contains(id))) {
            return Obstacle.MISSING_REPLICA;
        }
        if (logs.stream().anyMatch(log -> !log.damaged && partition.eligible.contains(log.broker))) {
            return Obstacle.NONE;
        }
        // Two replicas had each committed message. If only one is damaged, some other replica still has it.
        if (logs.stream().filter(Log::damaged).count() > 1) {
            return Obstacle.NO_INTACT_REPLICA;
        }
        return missing.isEmpty() ? Obstacle.NONE : Obstacle.MISSING_REPLICA;
    }

    /** @param logs at least one */
    public static Election ofLongest(Leaderless partition, Collection<Log> logs) {
        // Only committed messages expire. So a log is behind if it ends before another starts, even an empty one.
        long expired = logs.stream().mapToLong(Log::start).max().orElseThrow();
        Log longest =
                Collections.max(logs.stream().filter(log -> log.end >= expired).toList(), LENGTH);
        return new Election(
                partition,
                logs.stream()
                        .filter(log -> LENGTH.compare(log, longest) == 0)
                        .sorted(Comparator.comparing(Log::damaged)
                                .thenComparingInt(log -> partition.replicas.indexOf(log.broker)))
                        .toList());
    }
}
