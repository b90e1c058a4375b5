package meridian.bench.autoscale;

import java.util.Collections;
import java.util.DoubleSummaryStatistics;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Kubernetes' HorizontalPodAutoscaler with its documented defaults, on an external metric with an average value as its target.
 * The metric is the mean of the last 15 s and arrives without delay, which no real metrics pipeline achieves.
 */
final class HpaModel implements Simulation.Autoscaler {
    private static final long SYNC_MILLIS = 15_000;
    private static final long STABILIZATION_MILLIS = 300_000;
    private static final double TOLERANCE = 0.1;
    private static final int STEP_PODS = 4;

    private final double target;
    private final int max;
    private final NavigableMap<Long, Integer> recommendations = new TreeMap<>();
    private DoubleSummaryStatistics rate = new DoubleSummaryStatistics();

    HpaModel(double target, int max) {
        this.target = target;
        this.max = max;
    }

    @Override
    public int size(Simulation.Step step) {
        rate.accept(step.rate());
        if (rate.getCount() * Simulation.STEP_MILLIS < SYNC_MILLIS) {
            return step.size();
        }
        double demand = rate.getAverage() / target;
        rate = new DoubleSummaryStatistics();
        int current = step.size();
        int recommended = Math.abs(demand / current - 1) <= TOLERANCE ? current : (int) Math.ceil(demand);
        recommendations.put(step.millis(), recommended);
        recommendations.headMap(step.millis() - STABILIZATION_MILLIS, true).clear();
        int next = recommended > current
                ? Math.min(recommended, Math.max(2 * current, current + STEP_PODS))
                : Math.min(current, Collections.max(recommendations.values()));
        return Math.clamp(next, 1, max);
    }
}
