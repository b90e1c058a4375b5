package meridian.testkit.check;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * Checks a watch's events against the true history: in order, each once, without gaps, each revision atomically, and
 * none at or below a revision reported as complete.
 *
 * @param <E> an event, compared by equals
 */
public final class WatchChecker<E> {
    private final ToLongFunction<E> revisionOf;
    private final List<E> truth;

    /** @param truth all events that the watch is about, in order */
    public WatchChecker(ToLongFunction<E> revisionOf, List<E> truth) {
        this.revisionOf = revisionOf;
        this.truth = List.copyOf(truth);
    }

    /**
     * One watch response.
     *
     * @param upTo all events up to this revision have been delivered, with this batch or earlier
     */
    public record Batch<E>(List<E> events, long upTo) {}

    /**
     * Throws on a violation.
     *
     * @param start the watch's first revision; a resumed watch starts after the previous one's last {@code upTo}
     */
    public void require(long start, List<Batch<E>> batches) {
        requireOrder(start, batches);
        long upTo = batches.stream().mapToLong(Batch::upTo).max().orElse(start - 1);
        List<E> delivered = batches.stream().flatMap(it -> it.events.stream()).toList();
        List<E> expected = truth.stream()
                .filter(it -> revisionOf.applyAsLong(it) >= start && revisionOf.applyAsLong(it) <= upTo)
                .toList();
        for (int i = 0; i < Math.max(delivered.size(), expected.size()); i++) {
            if (i >= delivered.size()) {
                throw new AssertionError("a watch from " + start + " to " + upTo + " left out " + expected.get(i));
            }
            if (i >= expected.size() || !delivered.get(i).equals(expected.get(i))) {
                throw new AssertionError("a watch from " + start + " to " + upTo + " told " + delivered.get(i)
                        + " where " + (i < expected.size() ? expected.get(i) : "nothing") + " belongs");
            }
        }
    }

    private void requireOrder(long start, List<Batch<E>> batches) {
        Set<E> reported = new HashSet<>();
        long upTo = start - 1;
        for (Batch<E> batch : batches) {
            List<Long> revisions = new ArrayList<>();
            for (E event : batch.events) {
                long revision = revisionOf.applyAsLong(event);
                if (!reported.add(event)) {
                    throw new AssertionError("delivered twice: " + event);
                }
                if (revision <= upTo) {
                    throw new AssertionError("told after all up to " + upTo + " had been told: " + event);
                }
                if (!revisions.isEmpty() && revision < revisions.getLast()) {
                    throw new AssertionError("told behind revision " + revisions.getLast() + ": " + event);
                }
                revisions.add(revision);
            }
            if (!revisions.isEmpty() && batch.upTo < revisions.getLast()) {
                throw new AssertionError("told revision " + revisions.getLast() + " in a batch up to " + batch.upTo);
            }
            upTo = Math.max(upTo, batch.upTo);
        }
    }
}
