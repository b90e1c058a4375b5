package meridian.deploy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import meridian.cluster.Rpc;
import meridian.component.GatewayLoad;
import meridian.component.NodeContext;

/** Collects what the instances of an application use, and the traffic that the gateways have recorded for it. */
final class UsageReader {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Parts parts;
    private final NodeContext node;
    private final TrafficHistory history = new TrafficHistory();
    private final Rpc<String, TrafficHistory.Point[]> traffic;

    UsageReader(Parts parts) {
        this.parts = parts;
        this.node = parts.node();
        this.traffic = node.cluster()
                .rpc(
                        Rpc.Spec.bulk("deploy-traffic", String.class, TrafficHistory.Point[].class),
                        application -> history.of(application).toArray(TrafficHistory.Point[]::new));
    }

    /** Returns whether there is an application, for which it has to be called again. */
    boolean sample() {
        Set<String> applications = parts.state().deployments().keySet();
        node.services()
                .find(GatewayLoad.class)
                .ifPresent(gateway -> history.record(
                        node.environment().clock().unixMillis(), applications, gateway.responsesByService()));
        return !applications.isEmpty();
    }

    DeployApi.Usage of(String application) {
        long step = TrafficHistory.INTERVAL.toMillis();
        // Not all gateways have recorded the current interval.
        long end = node.environment().clock().unixMillis() / step * step;
        Map<Long, GatewayLoad.Responses> sums = new TreeMap<>();
        for (long millis = end - TrafficHistory.KEPT.toMillis(); millis < end; millis += step) {
            sums.put(millis, GatewayLoad.Responses.NONE);
        }
        for (TrafficHistory.Point[] points :
                traffic.callAll(application, TIMEOUT).join().values()) {
            for (TrafficHistory.Point point : points) {
                sums.computeIfPresent(point.millis(), (_, sum) -> sum.plus(point.responses()));
            }
        }
        return new DeployApi.Usage(parts.runtime().usageOf(application), end, step, List.copyOf(sums.values()));
    }
}
