package meridian.testkit.check;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Checker for a partitioned log: acknowledged messages are at their reported offsets, none is duplicated, and each
 * producer's messages are in order within a partition.
 */
public final class LogChecker {
    private LogChecker() {}

    /**
     * One message as its producer knows it.
     *
     * @param number the producer's sequence number
     * @param offset if it was acknowledged
     */
    public record Sent(String producer, long number, int partition, OptionalLong offset) {}

    /** One message as it was read in the end. */
    public record Read(int partition, long offset, String producer, long number) {}

    private record Message(String producer, long number) {}

    private record Lane(String producer, int partition) {}

    /** A message for each violation. */
    public static List<String> problems(Collection<Sent> sent, Collection<Read> read) {
        List<String> problems = new ArrayList<>();
        Map<Message, Read> found = new HashMap<>();
        Map<Lane, Long> last = new HashMap<>();
        for (Read each : read.stream()
                .sorted(Comparator.comparingInt(Read::partition).thenComparingLong(Read::offset))
                .toList()) {
            Read before = found.putIfAbsent(new Message(each.producer, each.number), each);
            if (before != null) {
                problems.add("twice: " + before + " and " + each);
            }
            Long previous = last.put(new Lane(each.producer, each.partition), each.number);
            if (previous != null && previous > each.number) {
                problems.add("out of order: " + each + " comes after number " + previous);
            }
        }
        Set<Message> known = new HashSet<>();
        for (Sent each : sent) {
            Message message = new Message(each.producer, each.number);
            known.add(message);
            Read there = found.get(message);
            if (each.offset.isPresent() && there == null) {
                problems.add("lost: " + each);
            } else if (there != null
                    && (there.partition != each.partition
                            || (each.offset.isPresent() && each.offset.getAsLong() != there.offset))) {
                problems.add("elsewhere: " + each + " is " + there);
            }
        }
        found.forEach((message, there) -> {
            if (!known.contains(message)) {
                problems.add("never sent: " + there);
            }
        });
        return problems;
    }
}
