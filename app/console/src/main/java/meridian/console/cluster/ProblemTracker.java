package meridian.console.cluster;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import meridian.component.Problem;

/**
 * Decides which problems one node reports. A problem counts once it has lasted for a delay, and has ended once it was absent for as
 * long, so that neither a restart nor a flapping check causes messages.
 */
final class ProblemTracker {
    private static final Pattern AMOUNT = Pattern.compile("\\b\\d[\\d.,]* \\p{Alpha}+");

    private final long delayMillis;
    private final Map<String, Tracked> tracked = new LinkedHashMap<>();

    /** @param isReported whether this node has reported its beginning */
    record Tracked(String key, Problem problem, long firstMillis, long lastMillis, boolean isReported) {}

    ProblemTracker(Duration delay) {
        this.delayMillis = delay.toMillis();
    }

    /** A title may have an amount that keeps changing, such as "for 12 minutes". */
    private static String keyOf(Problem problem) {
        return problem.component() + "/" + problem.severity().label() + "/"
                + AMOUNT.matcher(problem.title()).replaceAll("#");
    }

    /**
     * Returns the problems whose beginning is due, or, if they are reported, whose end is.
     *
     * @param isSender whether this node reports new problems. Any node reports the end of its own
     */
    List<Tracked> due(List<Problem> problems, boolean isSender, long now) {
        for (Problem problem : problems) {
            if (!problem.isAdvice()) {
                String key = keyOf(problem);
                Tracked known = tracked.getOrDefault(key, new Tracked(key, problem, now, now, false));
                tracked.put(key, new Tracked(key, problem, known.firstMillis, now, known.isReported));
            }
        }
        tracked.values().removeIf(each -> !each.isReported && hasEnded(each, now));
        return tracked.values().stream()
                .filter(each -> each.isReported
                        ? hasEnded(each, now)
                        : isSender && each.lastMillis == now && now - each.firstMillis >= delayMillis)
                .toList();
    }

    private boolean hasEnded(Tracked problem, long now) {
        return now - problem.lastMillis > delayMillis;
    }

    /** Records that the receiver has accepted the message. Until then it stays due. */
    void sent(Tracked each) {
        if (each.isReported) {
            tracked.remove(each.key);
        } else {
            tracked.put(each.key, new Tracked(each.key, each.problem, each.firstMillis, each.lastMillis, true));
        }
    }
}
