package meridian.bench.autoscale;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import meridian.autoscale.policy.Signal;
import meridian.base.SplitMix;

/**
 * A service as one queue with random arrivals. Each ready instance serves a fixed rate, and the rest waits. A new instance
 * costs from its start, and serves after its start time.
 *
 * @param capacity requests per second of one instance
 * @param serviceTime the latency without waiting
 */
record Simulation(Trace trace, double capacity, Duration serviceTime, Duration startTime, Duration latencyTarget) {
    public static final long STEP_MILLIS = 500;
    private static final double STEP_SECONDS = STEP_MILLIS / 1e3;

    /** Called for each step. Returns the desired size. */
    @FunctionalInterface
    public interface Autoscaler {
        int size(Step step);
    }

    /**
     * @param rate of arrivals, per second
     * @param served per second
     * @param backlog the requests that wait
     */
    public record Step(long millis, int size, int ready, double rate, double served, double backlog) {}

    /** @param late the requests over the latency target */
    public record Outcome(long requests, long late, double instanceMinutes, int changes) {}

    public Outcome run(Autoscaler autoscaler, int initialSize, long seed) {
        SplitMix random = new SplitMix(() -> seed);
        long begin = trace.points().firstKey();
        long end = trace.points().lastKey();
        Deque<Long> readyTimes = new ArrayDeque<>(Collections.nCopies(initialSize, begin));

        double backlog = 0;
        long requests = 0;
        long late = 0;
        long instanceSteps = 0;
        int changes = 0;
        for (long millis = begin; millis < end; millis += STEP_MILLIS) {
            long now = millis;
            int ready = (int) readyTimes.stream().filter(time -> time <= now).count();
            long arrivals = poisson(trace.at(now) * STEP_SECONDS, random);
            double served = Math.min(backlog + arrivals, ready * capacity * STEP_SECONDS);
            backlog += arrivals - served;
            Step step =
                    new Step(now, readyTimes.size(), ready, arrivals / STEP_SECONDS, served / STEP_SECONDS, backlog);
            boolean isLate = arrivals > 0 && (ready == 0 || latencyMillis(step) > latencyTarget.toMillis());
            requests += arrivals;
            late += isLate ? arrivals : 0;
            instanceSteps += readyTimes.size();

            int size = autoscaler.size(step);
            changes += size == readyTimes.size() ? 0 : 1;
            readyTimes.addAll(Collections.nCopies(Math.max(0, size - readyTimes.size()), now + startTime.toMillis()));
            while (readyTimes.size() > size) {
                readyTimes.removeLast();
            }
        }
        return new Outcome(requests, late, instanceSteps * STEP_SECONDS / 60, changes);
    }

    private double latencyMillis(Step step) {
        return serviceTime.toMillis() + 1e3 * step.backlog / (Math.max(1, step.ready) * capacity);
    }

    /** What a signal would measure. A query is taken to return the load itself. */
    double measure(Signal.Type type, Step step) {
        return switch (type) {
            case RATE, METRIC, PROMQL -> step.rate;
            case CONCURRENCY -> step.backlog + step.served * serviceTime.toMillis() / 1e3;
            case LATENCY -> step.rate + step.backlog > 0 ? latencyMillis(step) : 0;
            case LAG, QUEUE, LIST -> step.backlog;
            case CPU, BUSY -> 100 * step.served / capacity;
        };
    }

    /** Knuth's method, or for a large mean the normal approximation. */
    private static long poisson(double mean, SplitMix random) {
        if (mean > 30) {
            double normal = Math.sqrt(-2 * Math.log(1 - random.roll())) * Math.cos(2 * Math.PI * random.roll());
            return Math.max(0, Math.round(mean + Math.sqrt(mean) * normal));
        }
        double limit = Math.exp(-mean);
        long count = 0;
        for (double product = random.roll(); product > limit; product *= random.roll()) {
            count++;
        }
        return count;
    }
}
