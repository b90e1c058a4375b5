package meridian.chaos.load.kafka;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.testkit.check.LogChecker;
import meridian.testkit.check.LogChecker.Read;
import meridian.testkit.check.LogChecker.Sent;

/**
 * Checks what consumers with {@code read_committed} have seen of transactions. Transaction {@code t} of a producer
 * writes the message with the number {@code t * partitions + p} to each partition {@code p}.
 */
final class TransactionChecker {
    private TransactionChecker() {}

    enum Outcome {
        COMMITTED,
        /** All its messages were acknowledged, and then the producer aborted it. */
        ABORTED,
        /** It failed before the producer tried to commit it. */
        FAILED,
        /** The commit failed, and may still have taken effect. */
        UNKNOWN
    }

    record Transaction(String producer, long number, Outcome outcome) {}

    /**
     * Returns a message for each violation.
     *
     * @param meanwhile what a consumer has read while the transactions ran
     * @param inTheEnd the whole topic, after all transactions have ended
     */
    static List<String> problems(
            Collection<Transaction> transactions, int partitions, Collection<Read> meanwhile, List<Read> inTheEnd) {
        Map<String, Long> counts = inTheEnd.stream()
                .collect(Collectors.groupingBy(
                        each -> each.producer() + " " + each.number() / partitions, Collectors.counting()));
        List<String> problems = new ArrayList<>();
        List<Sent> sent = new ArrayList<>();
        for (Transaction each : transactions) {
            long count = counts.getOrDefault(each.producer + " " + each.number, 0L);
            if (count > 0 && (each.outcome == Outcome.ABORTED || each.outcome == Outcome.FAILED)) {
                problems.add("visible although it was aborted: " + each);
            } else if (count > 0 && count < partitions) {
                problems.add("only " + count + " of " + partitions + " messages: " + each);
            } else if (count == 0 && each.outcome == Outcome.COMMITTED) {
                problems.add("lost: " + each);
            }
            for (int partition = 0; partition < partitions; partition++) {
                sent.add(
                        new Sent(each.producer, each.number * partitions + partition, partition, OptionalLong.empty()));
            }
        }
        problems.addAll(LogChecker.problems(sent, inTheEnd));
        Set<Read> committed = new HashSet<>(inTheEnd);
        meanwhile.stream()
                .filter(each -> !committed.contains(each))
                .forEach(each -> problems.add("read, but aborted or lost later: " + each));
        return problems;
    }
}
