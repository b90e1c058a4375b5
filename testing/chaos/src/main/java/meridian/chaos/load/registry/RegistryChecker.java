package meridian.chaos.load.registry;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.chaos.load.Finding;
import meridian.chaos.load.Timeline.FaultPeriod;

/**
 * Counts both errors of failure detection. Instances are known by their ports.
 *
 * @param healthy the instances that run throughout
 * @param ended when each of the others has ended
 */
record RegistryChecker(
        Set<Integer> healthy,
        Map<Integer, Duration> ended,
        List<Lookup> lookups,
        List<Verdict> verdicts,
        List<FaultPeriod> faults) {
    static final Duration INTERVAL = Duration.ofSeconds(1);

    /** After a fault, the time that retransmissions and timeouts may still take. */
    static final Duration RECOVERY = Duration.ofSeconds(10);

    private static final Duration BOUND = INTERVAL.plusSeconds(1);

    /** Faults that leave every node running and connected to a majority. */
    private static final Pattern TOLERATED = Pattern.compile("sustained.*|loss|cut-pair|oneway|slowlink");

    /** Faults that may cut a whole region off, with its instances. */
    private static final Pattern ISOLATING =
            Pattern.compile("cut-leader|cut-learner|region-cut|region-oneway|overlap-.*");

    /** @param sent when the request began */
    record Lookup(Duration sent, String source, Set<Integer> listed) {}

    /** An observer has reported a member as dead. */
    record Verdict(Duration at, String observer, String member) {}

    List<Finding> check() {
        List<Lookup> missing = lookups.stream()
                .filter(lookup -> !lookup.listed.containsAll(healthy))
                .filter(lookup -> during(lookup.sent, lookup.sent)
                        .noneMatch(fault -> ISOLATING.matcher(fault.name()).matches()))
                .toList();
        List<Verdict> wrong = verdicts.stream()
                .filter(verdict -> during(verdict.at, verdict.at).noneMatch(fault -> explains(fault, verdict)))
                .toList();
        List<String> late = ended.entrySet().stream()
                .filter(each -> isLate(each.getKey(), each.getValue()))
                .map(Object::toString)
                .toList();
        return List.of(
                Finding.of(
                        "lookups were served, and instances ended between faults",
                        () -> Finding.require(
                                !lookups.isEmpty() && delays(false).findAny().isPresent(), "nothing was checked")),
                none("no healthy instance was left out", missing),
                none("no healthy node was declared dead", wrong),
                none("dead instances were removed in time", late));
    }

    private static Finding none(String checker, List<?> errors) {
        return new Finding(checker, errors.isEmpty() ? "" : errors.size() + " errors, the first: " + errors.getFirst());
    }

    /** A paused node may be declared dead, but no other: not by that node either, when it resumes. */
    private boolean explains(FaultPeriod fault, Verdict verdict) {
        if (fault.name().startsWith("pause")) {
            return verdicts.stream()
                    .filter(each -> each.at.compareTo(fault.stretch().begin()) > 0)
                    .findFirst()
                    .filter(first -> first.member.equals(verdict.member))
                    .isPresent();
        }
        return !TOLERATED.matcher(fault.name()).matches();
    }

    /** A fault may prevent writes or leave a node stale, so the time counts from the recovery. */
    private boolean isLate(int instance, Duration end) {
        return lookups.stream()
                .anyMatch(lookup -> lookup.listed.contains(instance)
                        && lookup.sent.minus(end).compareTo(BOUND) > 0
                        && during(lookup.sent.minus(BOUND), lookup.sent)
                                .findAny()
                                .isEmpty());
    }

    private Stream<FaultPeriod> during(Duration from, Duration to) {
        return faults.stream()
                .filter(fault -> fault.stretch().begin().compareTo(to) < 0
                        && fault.stretch().end().plus(RECOVERY).compareTo(from) > 0);
    }

    /** For each instance that has ended, the milliseconds until the last lookup that listed it. */
    LongStream delays(boolean duringFaults) {
        return ended.entrySet().stream()
                .filter(each -> during(each.getValue(), each.getValue().plus(BOUND))
                                .findAny()
                                .isPresent()
                        == duringFaults)
                .mapToLong(each -> lookups.stream()
                        .filter(lookup -> lookup.listed.contains(each.getKey()))
                        .mapToLong(lookup -> lookup.sent.minus(each.getValue()).toMillis())
                        .reduce(0, Math::max));
    }
}
