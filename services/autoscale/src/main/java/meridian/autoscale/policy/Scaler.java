package meridian.autoscale.policy;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The decision logic: a pure function from this state and an input to a size and the next state.
 *
 * @param average of the demand; NaN before the first reading
 * @param recommended the recent recommendations
 * @param sizes the recent sizes
 */
public record Scaler(long millis, double average, long activeMillis, Recent recommended, Recent sizes) {
    /**
     * @param millis monotonic
     * @param size the current desired size
     * @param scheduled the schedules' minimum
     * @param forecast the forecast's minimum
     */
    public record Input(long millis, int size, List<Reading> readings, int scheduled, int forecast) {
        public boolean isComplete() {
            return readings.stream().allMatch(each -> each.value() != null);
        }
    }

    /** @param recommended before the limits and the damping */
    public record Decision(int size, int recommended, String reason, Scaler next) {}

    /** Remembers when each number was last seen. */
    record Recent(Map<Integer, Long> seen) {
        Recent with(int number, long millis) {
            Map<Integer, Long> next = new HashMap<>(seen);
            next.put(number, millis);
            return new Recent(next);
        }

        IntSummaryStatistics within(Duration window, long millis) {
            return seen.entrySet().stream()
                    .filter(each -> millis - each.getValue() <= window.toMillis())
                    .mapToInt(Map.Entry::getKey)
                    .summaryStatistics();
        }
    }

    private record Proposal(int size, String reason) {
        Proposal atLeast(int floor, String why) {
            return floor > size ? new Proposal(floor, why) : this;
        }

        Proposal within(int low, int high, String why) {
            int limited = Math.clamp(size, low, high);
            return limited == size ? this : new Proposal(limited, reason + "; " + why);
        }
    }

    /** Assumes that the size has just been needed, so that a new controller waits before it scales down. */
    public static Scaler start(long millis, int size) {
        Recent recent = new Recent(Map.of(size, millis));
        return new Scaler(millis, Double.NaN, millis, recent, recent);
    }

    public Decision decide(Policy policy, Input input) {
        Optional<Reading> highest = input.readings.stream().max(Comparator.comparingDouble(Reading::demand));
        double demand = averaged(policy, input, highest.map(Reading::demand).orElse(0.0));
        boolean active = input.readings.stream().anyMatch(Reading::active);
        long lastActive = active ? input.millis : activeMillis;

        Proposal tracked;
        if (highest.isEmpty()) {
            tracked = new Proposal(0, "no schedule applies");
        } else if (policy.min() == 0
                && !active
                && (input.size == 0
                        || input.millis - lastActive >= policy.idleTimeout().toMillis())) {
            tracked = new Proposal(0, "there is no load");
        } else {
            tracked = new Proposal(
                    track(policy, input.size, demand),
                    highest.get().describe() + "; the average demand is " + Reading.format(demand));
        }
        Proposal wanted = tracked.atLeast(input.isComplete() ? 0 : input.size, "a signal has no value")
                .atLeast(input.scheduled, "a schedule needs " + input.scheduled)
                .atLeast(input.forecast, "the forecast needs " + input.forecast)
                .atLeast(policy.min(), "min is " + policy.min());
        Proposal allowed = wanted.within(0, policy.max(), "limited by max");

        Scaler next = new Scaler(
                input.millis,
                demand,
                lastActive,
                recommended.with(allowed.size, input.millis),
                sizes.with(input.size, input.millis));
        Proposal damped = next.damp(policy, input.size, allowed);
        return new Decision(Math.clamp(damped.size, policy.min(), policy.max()), wanted.size, damped.reason, next);
    }

    private double averaged(Policy policy, Input input, double demand) {
        // An outlier must not dominate the average for long.
        double bounded = Math.min(demand, 2.0 * policy.max());
        if (Double.isNaN(average)) {
            return input.isComplete() || bounded > input.size ? bounded : average;
        }
        if (bounded > average && bounded >= Math.max(input.size + 1, input.size * policy.burstThreshold())) {
            return bounded;
        }
        double weight =
                -Math.expm1((millis - input.millis) / (double) policy.window().toMillis());
        return input.isComplete() || bounded > average ? average + weight * (bounded - average) : average;
    }

    private static int track(Policy policy, int size, double demand) {
        boolean tolerated = demand <= size * (1 + policy.up().tolerance())
                && demand >= size * (1 - policy.down().tolerance());
        // The average only approaches a constant demand from above.
        return Math.max(1, tolerated ? size : (int) Math.ceil(demand - 0.01));
    }

    /** The first instance is never delayed: requests wait for it. */
    private Proposal damp(Policy policy, int size, Proposal proposal) {
        if (proposal.size > size) {
            int stable = recommended.within(policy.up().stabilization(), millis).getMin();
            int base = sizes.within(policy.up().period(), millis).getMin();
            int least = Math.max(1, size);
            return proposal.within(0, Math.max(least, stable), "limited by scale-up.stabilization")
                    .within(0, Math.max(least, base + policy.up().stepFrom(base)), "limited by scale-up.step");
        }
        int stable = recommended.within(policy.down().stabilization(), millis).getMax();
        int base = sizes.within(policy.down().period(), millis).getMax();
        return proposal.within(Math.min(size, stable), size, "limited by scale-down.stabilization")
                .within(Math.min(size, base - policy.down().stepFrom(base)), size, "limited by scale-down.step");
    }
}
