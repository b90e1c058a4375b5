package meridian.chaos;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import meridian.chaos.fault.Fault;
import meridian.chaos.fault.Faults;
import meridian.testkit.SeededRandomness;

/** Chooses the faults for each round of a run. */
@FunctionalInterface
public interface Schedule {
    int FAULTS_PER_ROUND = 6;

    /**
     * Returns the faults of the next round; empty if there is none.
     *
     * @param round its number in the phase, from 1
     * @param elapsed how long the run has been going on
     */
    Optional<List<Fault>> next(int round, Duration elapsed, SeededRandomness randomness);

    /** Returns a schedule that draws faults by their weight, and starts no round after the given time. */
    static Schedule drawn(List<Fault> from, Duration length) {
        return (_, elapsed, randomness) -> elapsed.compareTo(length) < 0
                ? Optional.of(Faults.draw(from, FAULTS_PER_ROUND, randomness))
                : Optional.empty();
    }

    /**
     * Returns a schedule that passes over all these faults repeatedly, each time in a new order. Faults share a round only if they are
     * of the same group.
     *
     * @param length no round but the first starts after this time, unless a required fault has not been injected yet
     */
    static Schedule inPasses(List<Fault> faults, Duration length, List<Fault> required, Function<Fault, ?> groupOf) {
        Queue<List<Fault>> pass = new ArrayDeque<>();
        Set<Fault> unused = new HashSet<>(required);
        return (round, elapsed, randomness) -> {
            if (round > 1 && unused.isEmpty() && elapsed.compareTo(length) >= 0) {
                return Optional.empty();
            }
            if (pass.isEmpty()) {
                Faults.shuffled(faults, randomness).stream()
                        .collect(Collectors.groupingBy(groupOf, LinkedHashMap::new, Collectors.toList()))
                        .values()
                        .forEach(group -> group.stream()
                                .gather(Gatherers.windowFixed(FAULTS_PER_ROUND))
                                .forEach(pass::add));
            }
            pass.element().forEach(unused::remove);
            return Optional.of(pass.remove());
        };
    }

    /** Returns a schedule of one round, which has each fault once, in an order that the seed decides. */
    static Schedule once(List<Fault> faults) {
        return (round, _, randomness) ->
                round == 1 ? Optional.of(Faults.shuffled(faults, randomness)) : Optional.empty();
    }
}
