package meridian.edge.balance;

import java.time.Duration;
import java.util.List;

/**
 * Resource-based shares that equalize node utilization, scaled by weight. An endpoint without a load report counts as
 * average.
 */
record Resources(Duration slowStart, Duration reportAgeMax) implements Shares.Weights {
    /** The minimum fraction of an average share: without requests a recovery would go unnoticed. */
    private static final double SHARE_MIN = 0.05;

    @Override
    public void weigh(List<Endpoint> endpoints, long now, double[] weights) {
        double sum = 0;
        int known = 0;
        for (Endpoint endpoint : endpoints) {
            if (endpoint.capacity().holds(now, reportAgeMax)) {
                sum += endpoint.capacity().perSecond();
                known++;
            }
        }
        double ordinary = known == 0 ? 1 : sum / known;
        for (int i = 0; i < weights.length; i++) {
            Endpoint endpoint = endpoints.get(i);
            Capacity capacity = endpoint.capacity();
            double perSecond =
                    capacity.holds(now, reportAgeMax) ? Math.max(capacity.perSecond(), ordinary * SHARE_MIN) : ordinary;
            weights[i] = perSecond * endpoint.weight() * endpoint.warmth(now, slowStart);
        }
    }
}
