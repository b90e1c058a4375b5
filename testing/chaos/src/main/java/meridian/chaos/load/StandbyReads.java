package meridian.chaos.load;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What clients of PostgreSQL's read-only port have seen. Such a read may be old, and may order concurrent commits differently than the
 * primary does. But it shows only commits that stay, and each of them whole. Thread-safe.
 */
final class StandbyReads {
    private static final int READS_MIN = 20;

    /** The distinct contents that were read of each list. */
    private final Map<String, Set<List<Long>>> seen = new TreeMap<>();

    private final Map<String, List<Long>> last = new TreeMap<>();
    private int reads;

    synchronized void saw(Map<String, List<Long>> lists) {
        reads++;
        lists.forEach((name, items) ->
                seen.computeIfAbsent(name, _ -> new HashSet<>()).add(items));
    }

    /** Records the lists on the primary, after all writers have stopped. */
    synchronized void end(Map<String, List<Long>> lists) {
        last.putAll(lists);
    }

    synchronized Finding verify() {
        return Finding.of("standbys show only commits that stay", () -> {
            Finding.require(reads >= READS_MIN, "only %d reads were done, not %d", reads, READS_MIN);
            seen.forEach((name, contents) -> {
                List<Long> whole = last.getOrDefault(name, List.of());
                for (List<Long> items : contents) {
                    Finding.require(
                            items.size() <= whole.size()
                                    && whole.subList(0, items.size()).equals(items),
                            "a standby showed %s as %s, but it ended as %s",
                            name,
                            items,
                            whole);
                }
            });
        });
    }
}
