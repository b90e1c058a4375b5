package meridian.deploy.command;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Polls the logs of an application, and returns each line once. */
final class LogFollower {
    static final Duration INTERVAL = Duration.ofMillis(500);

    /** The lines of different nodes arrive out of order, so each request repeats this much of the past. */
    private static final Duration OVERLAP = Duration.ofSeconds(3);

    private final Function<Long, String[]> linesSince;
    private List<String> recent = List.of();
    private long since;

    /** @param linesSince gets 0 at first */
    LogFollower(Function<Long, String[]> linesSince) {
        this.linesSince = linesSince;
    }

    private static long timeOf(String line) {
        return Instant.parse(line.substring(0, line.indexOf(' '))).toEpochMilli();
    }

    List<String> next() {
        boolean isFirst = recent.isEmpty();
        // A process may write the same line twice within a millisecond.
        Map<String, Integer> seen = new HashMap<>();
        recent.forEach(line -> seen.merge(line, 1, Integer::sum));
        List<String> added = new ArrayList<>();
        for (String line : linesSince.apply(since)) {
            if (seen.merge(line, -1, Integer::sum) < 0) {
                added.add(line);
            }
        }
        if (!added.isEmpty()) {
            // The first response may have been limited, and older lines than its own must not follow it.
            since = Math.max(isFirst ? timeOf(added.getFirst()) : since, timeOf(added.getLast()) - OVERLAP.toMillis());
            recent = Stream.concat(recent.stream(), added.stream())
                    .filter(line -> timeOf(line) >= since)
                    .toList();
        }
        return added;
    }
}
