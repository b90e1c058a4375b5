package meridian.deploy;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import meridian.base.Address;
import meridian.component.GatewayLoad.Responses;

/** The responses of applications at one gateway in the last hour. The gateway itself keeps only a total for each endpoint. */
final class TrafficHistory {
    static final Duration INTERVAL = Duration.ofSeconds(10);
    static final Duration KEPT = Duration.ofHours(1);

    private final Map<String, NavigableMap<Long, Responses>> byApplication = new HashMap<>();
    private Map<String, Map<Address, Responses>> lastTotals = Map.of();

    /** @param millis begins an {@link #INTERVAL} */
    record Point(long millis, Responses responses) {}

    /**
     * Adds what has happened since the last call.
     *
     * @param totals by the gateway's services. An application owns the names that begin with its own and a dash
     */
    synchronized void record(long millis, Set<String> applications, Map<String, Map<Address, Responses>> totals) {
        long interval = millis - millis % INTERVAL.toMillis();
        totals.forEach((service, endpoints) -> {
            Responses added = addedSince(lastTotals.getOrDefault(service, Map.of()), endpoints);
            for (String application : applications) {
                if (added.count() > 0 && (service + "-").startsWith(application + "-")) {
                    byApplication
                            .computeIfAbsent(application, _ -> new TreeMap<>())
                            .merge(interval, added, Responses::plus);
                }
            }
        });
        lastTotals = totals;
        byApplication.keySet().retainAll(applications);
        byApplication
                .values()
                .forEach(points -> points.headMap(millis - KEPT.toMillis()).clear());
    }

    /** An endpoint's total begins again when the gateway has lost it in between. */
    private static Responses addedSince(Map<Address, Responses> before, Map<Address, Responses> now) {
        Responses sum = Responses.NONE;
        for (Map.Entry<Address, Responses> each : now.entrySet()) {
            Responses added = each.getValue().minus(before.getOrDefault(each.getKey(), Responses.NONE));
            sum = sum.plus(added.count() < 0 ? each.getValue() : added);
        }
        return sum;
    }

    /** Returns the intervals with responses. */
    synchronized List<Point> of(String application) {
        return byApplication.getOrDefault(application, new TreeMap<>()).entrySet().stream()
                .map(each -> new Point(each.getKey(), each.getValue()))
                .toList();
    }
}
