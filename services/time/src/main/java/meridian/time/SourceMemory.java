package meridian.time;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The recent samples of one server. Their intersection is at least as narrow as the best sample, which NTP's
 * minimum-delay filter would pick, and it reveals when the server contradicts itself.
 */
public final class SourceMemory {
    /** As many as NTP's filter has stages. */
    static final int RESPONSES_MAX = 8;

    private final Deque<Exchange> responses = new ArrayDeque<>(RESPONSES_MAX);
    private @Nullable TimeInterval span;

    /** Adds a sample; earlier ones are dropped if it contradicts them. */
    public void add(Exchange response) {
        add(response, Rate.UNKNOWN);
    }

    /** @param rate at which earlier samples have aged */
    public void add(Exchange response, Rate rate) {
        keep(response, agreed(response, rate));
    }

    /** Refines a sample with its precise timestamp. Ignored unless it is still the last one. */
    void complete(Exchange response, Rate rate) {
        Exchange latest = responses.peekLast();
        if (latest != null && latest.requested() == response.requested()) {
            Optional<TimeInterval> agreed = agreed(response, rate);
            responses.removeLast();
            keep(response, agreed);
        }
    }

    private void keep(Exchange response, Optional<TimeInterval> agreed) {
        if (agreed.isEmpty()) {
            responses.clear();
        }
        if (responses.size() == RESPONSES_MAX) {
            responses.removeFirst();
        }
        responses.addLast(response);
        span = agreed.orElseGet(response::span);
    }

    /** The intersection with a sample; empty if they contradict each other. */
    private Optional<TimeInterval> agreed(Exchange response, Rate rate) {
        TimeInterval fresh = response.span();
        if (span == null) {
            return Optional.of(fresh);
        }
        long tick = Math.max(span.tick(), fresh.tick());
        return aged(span, tick, rate).meet(aged(fresh, response.upstream().leap(), tick, rate));
    }

    private TimeInterval aged(TimeInterval known, long tick, Rate rate) {
        Exchange latest = responses.peekLast();
        return aged(known, latest == null ? Leap.NONE : latest.upstream().leap(), tick, rate);
    }

    private static TimeInterval aged(TimeInterval known, Leap leap, long tick, Rate rate) {
        return leap.over(known, rate.age(known, tick));
    }

    /** This server's current interval of the true time. */
    public Optional<TimeInterval> span(long tick, Rate rate) {
        return Optional.ofNullable(span).map(known -> aged(known, tick, rate));
    }

    void forget() {
        responses.clear();
        span = null;
    }

    /** This server's interval of the true time at its last response. */
    public Optional<TimeInterval> span() {
        return Optional.ofNullable(span);
    }

    public Optional<Exchange> latest() {
        return Optional.ofNullable(responses.peekLast());
    }

    public Optional<Long> leastDelay() {
        return responses.stream().map(Exchange::delay).min(Long::compare);
    }

    /** The average offset of the samples' midpoints from the newest one's, at the moment of that. */
    Optional<Long> jitter() {
        Exchange newest = responses.peekLast();
        if (newest == null || responses.size() < 2) {
            return Optional.empty();
        }
        long reference = newest.span().middle();
        double squares = responses.stream()
                .limit(responses.size() - 1)
                .mapToDouble(response -> response.span().at(newest.observed()).middle() - reference)
                .map(difference -> difference * difference)
                .average()
                .orElse(0);
        return Optional.of((long) Math.sqrt(squares));
    }
}
