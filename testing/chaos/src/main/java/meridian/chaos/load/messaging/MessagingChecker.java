package meridian.chaos.load.messaging;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.chaos.load.Finding;
import meridian.chaos.load.Timeline;

/**
 * Each node has a subscriber of all messages, and a member of one queue group.
 *
 * @param receipts of each receiver in the order of their arrival
 */
record MessagingChecker(int nodes, List<Sent> sent, List<Receipt> receipts, List<Timeline.Stretch> faults) {
    /** For clients and nodes to reconnect. */
    static final Duration RECOVERY = Duration.ofSeconds(4);

    /** A message that is under way when a fault begins may be lost. */
    static final Duration TRANSIT = Duration.ofSeconds(1);

    /** Nodes give up on a peer after 5 s. */
    private static final Duration QUEUED_MAX = Duration.ofSeconds(7);

    /** @param publisher a connection */
    record Sent(int publisher, int number, Duration time) {}

    record Receipt(String node, boolean inGroup, Sent message, Duration time) {}

    List<Finding> check() {
        return List.of(
                Finding.of("messages arrive in order, and at most once", this::order),
                Finding.of("nothing is lost between faults", this::completeness),
                Finding.of("no backlog arrives after a fault", this::freshness));
    }

    private void order() {
        Map<List<?>, Integer> last = new HashMap<>();
        Set<Sent> taken = new HashSet<>();
        for (Receipt each : receipts) {
            Integer before = last.put(List.of(each.node, each.inGroup, each.message.publisher), each.message.number);
            Finding.require(
                    before == null || before < each.message.number,
                    "%s came after number %s",
                    each,
                    String.valueOf(before));
            Finding.require(!each.inGroup || taken.add(each.message), "two members of the group got %s", each.message);
        }
    }

    private void completeness() {
        Map<Sent, Long> counts =
                receipts.stream().collect(Collectors.groupingBy(Receipt::message, Collectors.counting()));
        List<Sent> calm = sent.stream()
                .filter(each -> each.time.compareTo(sent.getFirst().time.plus(RECOVERY)) > 0
                        && faults.stream()
                                .noneMatch(fault -> isWithin(
                                        each.time,
                                        fault.begin().minus(TRANSIT),
                                        fault.end().plus(RECOVERY))))
                .toList();
        Finding.require(!calm.isEmpty(), "no message was sent between faults");
        calm.forEach(each -> Finding.require(
                counts.getOrDefault(each, 0L) == nodes + 1L,
                "%s had %d of %d receivers",
                each,
                counts.getOrDefault(each, 0L),
                nodes + 1));
    }

    /** A node that was paused still reads what its sockets had taken before the others gave up. */
    private void freshness() {
        receipts.stream()
                .filter(each -> each.time.minus(each.message.time).compareTo(QUEUED_MAX) > 0)
                .forEach(late -> Finding.require(
                        faults.stream()
                                .anyMatch(fault -> isWithin(
                                        late.message.time,
                                        fault.begin().minus(TRANSIT),
                                        fault.begin().plus(QUEUED_MAX))),
                        "it was kept: %s",
                        late));
    }

    private static boolean isWithin(Duration time, Duration begin, Duration end) {
        return time.compareTo(begin) >= 0 && time.compareTo(end) <= 0;
    }
}
