package meridian.edge.balance;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import meridian.base.Ticker;

/**
 * Endpoints and their current shares of the requests. Shares change with slow start and load reports; the first caller
 * after an interval recomputes them.
 */
final class Shares {
    private static final long REFRESH_NANOS = 100_000_000;

    private final List<Endpoint> endpoints;
    private final Ticker ticker;
    private final Weights weights;
    private final AtomicLong due;

    /** Cumulative shares, from 0 to 1. One table is read while the other is written. */
    private final double[][] tables;

    private volatile int shown;

    Shares(List<Endpoint> endpoints, Ticker ticker, Weights weights) {
        this.endpoints = endpoints;
        this.ticker = ticker;
        this.weights = weights;
        this.tables = new double[2][endpoints.size()];
        long now = ticker.nanos();
        this.due = new AtomicLong(now + REFRESH_NANOS);
        count(now);
    }

    int size() {
        return endpoints.size();
    }

    Endpoint get(int index) {
        return endpoints.get(index);
    }

    /** The endpoint whose share contains a point from 0 to 1. */
    int at(double point) {
        int found = Arrays.binarySearch(tables[shown], point);
        return Math.min(found >= 0 ? found + 1 : -found - 1, endpoints.size() - 1);
    }

    /** An endpoint's relative share: 1 for the average. */
    double of(int index) {
        double[] ends = tables[shown];
        double part = index == 0 ? ends[0] : ends[index] - ends[index - 1];
        return Math.max(Double.MIN_NORMAL, part * ends.length);
    }

    /** Must be called before each choice; returns the current time. */
    long refresh() {
        long now = ticker.nanos();
        long planned = due.get();
        if (now - planned >= 0 && due.compareAndSet(planned, now + REFRESH_NANOS)) {
            count(now);
        }
        return now;
    }

    private void count(long now) {
        int next = 1 - shown;
        double[] ends = tables[next];
        weights.weigh(endpoints, now, ends);
        Arrays.parallelPrefix(ends, Double::sum);
        double sum = ends[ends.length - 1];
        for (int i = 0; i < ends.length; i++) {
            ends[i] /= sum;
        }
        shown = next;
    }

    /** Computes the relative weights of endpoints. */
    @FunctionalInterface
    interface Weights {
        /** @param weights to be filled with numbers greater than 0 */
        void weigh(List<Endpoint> endpoints, long now, double[] weights);
    }
}
