package meridian.run.local;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import meridian.run.ProcessSpec;

/**
 * Recognises the lines that health checks cause in an instance's access log. A check each second would otherwise push everything
 * else out of it. No more lines are taken than there were checks.
 */
final class HealthCheckLines {
    /** A program that buffers its output writes the lines of many checks at once. */
    private static final int OUTSTANDING_MAX = 200;

    private static final Pattern URL_PATH = Pattern.compile("https?://[\\w.:-]+(/[\\w./-]*)?");

    private final Optional<Pattern> request;
    private final AtomicInteger outstanding = new AtomicInteger();

    HealthCheckLines(ProcessSpec.Health health) {
        List<String> paths = new ArrayList<>();
        if (health.isHttp()) {
            paths.add(Pattern.quote(health.check()));
        }
        URL_PATH.matcher(String.join(" ", health.command()))
                .results()
                .findFirst()
                .ifPresent(url -> paths.add(Pattern.quote(url.group(1) == null ? "/" : url.group(1))));
        this.request = paths.isEmpty()
                ? Optional.empty()
                : Optional.of(Pattern.compile("(GET|HEAD) +\"?(" + String.join("|", paths) + ")([\\s\"]|$)"));
    }

    /** Announces a check. The lines of those that follow a failure are kept, since they may explain it. */
    void expect(boolean isHealthy) {
        outstanding.updateAndGet(count -> isHealthy ? Math.min(count + 1, OUTSTANDING_MAX) : 0);
    }

    /** Returns whether the line stands for one of the announced checks. */
    boolean take(String line) {
        return outstanding.get() > 0
                && request.isPresent()
                && request.get().matcher(line).find()
                && outstanding.getAndDecrement() > 0;
    }
}
