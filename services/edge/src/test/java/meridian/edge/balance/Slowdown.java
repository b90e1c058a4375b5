package meridian.edge.balance;

import java.time.Duration;
import java.util.List;

/**
 * Results after one of ten origins became ten times slower.
 *
 * @param slowShare the fraction of requests that went to the slow one
 * @param noticedAfter requests until hardly any went to the slow one, or -1 if never
 */
record Slowdown(double p50Millis, double p99Millis, double slowShare, int noticedAfter) {
    private static final int SLOW_ONE = 3;
    private static final Duration BEFORE = Duration.ofSeconds(20);
    private static final Duration AFTER = Duration.ofSeconds(40);

    /** Few of so many: one in fifty, where an equal share is one in ten. */
    private static final int WINDOW = 200;

    private static final int FEW = 4;

    static Slowdown of(Algorithm algorithm, int requestsPerSecond, long seed) {
        Traffic traffic = new Traffic(Crowd.by(algorithm), Crowd.equal(10), seed);
        traffic.run(requestsPerSecond, BEFORE);
        long turn = traffic.nanos();
        traffic.slow(SLOW_ONE, 10);
        traffic.run(requestsPerSecond, AFTER);
        List<Traffic.Response> responses = traffic.finish().stream()
                .filter(response -> response.sent() >= turn)
                .toList();
        long[] latencies = responses.stream()
                .mapToLong(Traffic.Response::latencyNanos)
                .sorted()
                .toArray();
        return new Slowdown(
                latencies[latencies.length / 2] / 1e6,
                latencies[latencies.length * 99 / 100] / 1e6,
                (double) slow(responses) / responses.size(),
                noticedAfter(responses));
    }

    private static int noticedAfter(List<Traffic.Response> responses) {
        for (int i = 0; i + WINDOW <= responses.size(); i++) {
            if (slow(responses.subList(i, i + WINDOW)) <= FEW) {
                return i;
            }
        }
        return -1;
    }

    private static long slow(List<Traffic.Response> responses) {
        return responses.stream()
                .filter(response -> response.origin() == SLOW_ONE)
                .count();
    }
}
