package meridian.autoscale;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import meridian.autoscale.policy.Reading;
import meridian.autoscale.policy.Signal;
import meridian.base.NodeId;
import meridian.cluster.Cluster;
import meridian.component.GatewayLoad.Counters;

/** The load of one service over the last second or so, summed over the gateways that count for this region. */
final class GatewaySampler {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final double WINDOW_SECONDS = 1;

    private final Resources resources;
    private final String service;
    private final List<String> regions;
    private final Map<NodeId, List<Counters>> samples = new HashMap<>();

    /** @param regions the target's */
    GatewaySampler(Resources resources, String service, List<String> regions) {
        this.resources = resources;
        this.service = service;
        this.regions = regions;
    }

    /** The gateways of regions where the target does not run count for its first region that has a live node. */
    void sample() {
        Cluster cluster = resources.node().cluster();
        String own = resources.self().region();
        boolean first = regions.stream()
                .takeWhile(region -> !region.equals(own))
                .allMatch(region -> cluster.nodes(
                                each -> each.isAlive() && each.site().region().equals(region))
                        .isEmpty());
        Set<NodeId> nodes = cluster.nodes(each -> each.isAlive()
                && (each.site().region().equals(own)
                        || (first && !regions.contains(each.site().region()))));
        Map<NodeId, Counters[]> responses =
                resources.gateways().callEach(nodes, service, TIMEOUT).join();
        responses.values().removeIf(found -> found.length == 0);
        samples.keySet().retainAll(responses.keySet());
        responses.forEach((node, found) -> {
            List<Counters> recent = samples.computeIfAbsent(node, _ -> new ArrayList<>());
            recent.removeIf(old -> old.id() != found[0].id());
            recent.add(found[0]);
            while (recent.size() > 2 && found[0].seconds() - recent.get(1).seconds() >= WINDOW_SECONDS) {
                recent.removeFirst();
            }
        });
    }

    Reading read(Signal signal, int ready) {
        if (samples.isEmpty()) {
            return signal.missing("no gateway has the service \"" + service + "\"");
        }
        // A request that went to another region starts the first instance here.
        boolean active =
                samples.values().stream().anyMatch(each -> each.getLast().active() > 0)
                        || perSecond(each -> (double) (each.requests() + each.forwarded())) > 0;
        if (samples.values().stream().anyMatch(each -> each.size() < 2)) {
            return signal.pending().activeIf(active);
        }
        double responses = perSecond(each -> (double) each.responses());
        double value = signal.type() == Signal.Type.CONCURRENCY
                ? perSecond(Counters::activeSeconds)
                : signal.type() == Signal.Type.RATE
                        ? perSecond(each -> (double) each.requests())
                        : responses == 0 ? 0 : 1e3 * perSecond(Counters::latencySeconds) / responses;
        return signal.reading(value, ready).activeIf(active);
    }

    private double perSecond(ToDoubleFunction<Counters> counter) {
        return samples.values().stream()
                .mapToDouble(each -> (counter.applyAsDouble(each.getLast()) - counter.applyAsDouble(each.getFirst()))
                        / Math.max(
                                WINDOW_SECONDS / 2,
                                each.getLast().seconds() - each.getFirst().seconds()))
                .sum();
    }
}
