package meridian.edge.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import meridian.edge.faults.Testimony.Fault;
import meridian.edge.faults.Testimony.Sight;

/**
 * Checker for a gateway's history. One origin was always healthy, so each idempotent request must get a response;
 * others may fail only because of a fault, and are delivered once.
 */
final class GatewayChecker {
    /** Connections may still be affected after a fault has ended. */
    private static final long AFTERMATH_NANOS = Duration.ofMillis(500).toNanos();

    private final Testimony testimony;
    private final List<Fault> faults;
    private final List<String> complaints = new ArrayList<>();

    private GatewayChecker(Testimony testimony) {
        this.testimony = testimony;
        this.faults = testimony.faults();
    }

    static List<String> complaints(Testimony testimony) {
        GatewayChecker check = new GatewayChecker(testimony);
        testimony.sights().forEach(check::check);
        return check.complaints;
    }

    private void check(Sight sight) {
        TracedRequest question = sight.question();
        int received = testimony.timesHeard(question.id());
        if (received > 1 && !question.method().isRepeatable()) {
            reportError(sight, "was done " + received + " times");
        }
        switch (sight.outcome()) {
            case Outcome.Responded responded -> compare(sight, responded);
            case Outcome.Refused _ -> {
                if (question.method().isRepeatable() || !isExcused(sight, _ -> true)) {
                    reportError(sight, "could have been answered by another origin");
                }
            }
            case Outcome.Broken broken -> {
                boolean isUnheard = !broken.hasBegun() && received == 0;
                if (!isExcused(sight, fault -> fault.isEnd() ? isUnheard : broken.hasBegun())) {
                    reportError(sight, "lost its answer");
                }
            }
            case Outcome.Silence _ -> reportError(sight, "was never answered");
            case Outcome.Surplus _ -> reportError(sight, "was answered twice");
        }
    }

    private void compare(Sight sight, Outcome.Responded responded) {
        TracedRequest question = sight.question();
        if (!responded.id().equals(question.id())) {
            reportError(sight, "got the answer to another question");
        } else if (!responded.sum().equals(question.answerSum())) {
            reportError(sight, "got an answer that was changed on its way");
        } else if (!responded.received().equals(question.bodySum())) {
            reportError(sight, "was changed on its way");
        }
    }

    private boolean isExcused(Sight sight, Predicate<Fault> isReason) {
        return faults.stream()
                .filter(fault -> fault.begin() <= sight.end()
                        && (fault.isEnd() || fault.end() + AFTERMATH_NANOS >= sight.begin()))
                .anyMatch(isReason);
    }

    private void reportError(Sight sight, String what) {
        String meanwhile = faults.stream()
                .filter(fault -> fault.begin() <= sight.end() && fault.end() >= sight.begin())
                .map(Fault::what)
                .collect(Collectors.joining(", "));
        complaints.add(sight.question() + " " + what + ": " + sight.outcome() + ", faults meanwhile: " + meanwhile);
    }
}
