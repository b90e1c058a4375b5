package meridian.telemetry.store;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** Decides which parts to merge, and which to delete. */
final class PartPlans {
    static final int FAN_IN = 8;

    /** An application keeps at most this many parts, which bounds the time of a listing. */
    static final int PARTS_MAX = 20_000;

    private static final int INPUTS_MAX = 64;
    private static final long MERGED_BYTES_MAX = 16 << 20;
    private static final long MERGED_ROWS_MAX = 400_000;
    private static final long WINDOW_MILLIS_MAX = Duration.ofHours(6).toMillis();

    /** A part is deleted as a whole, so it has at most this fraction of the retention and of the quota. */
    private static final int DELETION_STEPS = 10;

    private PartPlans() {}

    /**
     * Returns groups of consecutive parts to merge. While a window of time lasts, only several parts of the same level are merged, so a row
     * is rewritten a logarithmic number of times. Afterwards all are.
     */
    static List<List<Part>> merges(List<Part> active, long nowMillis, long retentionMillis, long quota) {
        long window = Math.clamp(retentionMillis / DELETION_STEPS, 1, WINDOW_MILLIS_MAX);
        long bytesMax = Math.min(MERGED_BYTES_MAX, quota / DELETION_STEPS);
        List<List<Part>> merges = new ArrayList<>();
        for (int start = 0, end; start < active.size(); start = end) {
            Part first = active.get(start);
            boolean isPast = first.receivedMillis() / window < nowMillis / window;
            boolean isFull = false;
            for (end = start + 1; end < active.size(); end++) {
                Part next = active.get(end);
                if (!next.isInStreamOf(first)
                        || next.receivedMillis() / window != first.receivedMillis() / window
                        || (!isPast && next.level() < first.level())) {
                    break;
                }
                List<Part> group = active.subList(start, end + 1);
                isFull = group.size() > INPUTS_MAX
                        || Part.bytesOf(group) > bytesMax
                        || group.stream().mapToLong(Part::rows).sum() > MERGED_ROWS_MAX;
                if (isFull) {
                    break;
                }
            }
            if (end - start >= (isPast || isFull ? 2 : FAN_IN)) {
                merges.add(active.subList(start, end));
            }
        }
        return merges;
    }

    /** Returns the parts of an application that are too old, and then the oldest ones until the others fit. */
    static List<Part> expired(List<Part> active, long receivedBeforeMillis, long bytesMax) {
        List<Part> newestFirst = active.stream()
                .sorted(Comparator.comparingLong(Part::receivedMillis).reversed())
                .toList();
        long bytes = 0;
        int kept = 0;
        for (Part part : newestFirst) {
            bytes += part.bytes();
            if (bytes > bytesMax || part.receivedMillis() < receivedBeforeMillis || kept == PARTS_MAX) {
                break;
            }
            kept++;
        }
        return newestFirst.subList(kept, newestFirst.size()).reversed();
    }

    /** Returns the size to which the largest applications must shrink, so that all fit into the total. */
    static long fairShare(Collection<Long> sizes, long total) {
        long left = total;
        int others = sizes.size();
        for (long size : sizes.stream().sorted().toList()) {
            if (size > left / others) {
                return left / others;
            }
            left -= size;
            others--;
        }
        return total;
    }
}
