package meridian.edge.balance;

import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import meridian.base.SplitMix;
import meridian.base.Ticker;

/**
 * Locality-aware balancer: picks the nearest region with spare capacity; a region with failing endpoints sheds part of
 * its requests.
 */
final class Nearest implements Balancer {
    /** A region with at least this success rate keeps all its requests. */
    private static final double HEALTH_ENOUGH = 0.7;

    private final List<Region> regions;
    private final SplitMix dice;
    private final Ticker ticker;
    private final BalanceConfig config;

    /** @param within creates the balancer for the endpoints of one region */
    Nearest(
            List<Endpoint> endpoints,
            SplitMix dice,
            Ticker ticker,
            BalanceConfig config,
            Function<List<Endpoint>, Balancer> within) {
        this.dice = dice;
        this.ticker = ticker;
        this.config = config;
        this.regions = endpoints.stream()
                .collect(Collectors.groupingBy(
                        endpoint -> distance(endpoint, config.regions()), TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(near -> new Region(near, within.apply(near)))
                .toList();
    }

    /** Unlisted regions are the farthest, and equally far. */
    private static int distance(Endpoint endpoint, List<String> regions) {
        int listed = regions.indexOf(endpoint.place().region());
        return listed < 0 ? regions.size() : listed;
    }

    @Override
    public Endpoint choose(int hash) {
        long now = ticker.nanos();
        Region emptiest = regions.getFirst();
        double least = Double.MAX_VALUE;
        for (int i = 0; i < regions.size(); i++) {
            Region region = regions.get(i);
            double load = region.load(now, config.slowStart());
            if (load < config.spillOver() && dice.roll() * HEALTH_ENOUGH < region.health(now)) {
                return region.within.choose(hash);
            }
            if (load < least) {
                emptiest = region;
                least = load;
            }
        }
        return emptiest.within.choose(hash);
    }

    private record Region(List<Endpoint> endpoints, Balancer within) {
        /** Requests in flight per unit of weight. */
        double load(long now, Duration slowStart) {
            int inFlight = 0;
            double weight = 0;
            for (int i = 0; i < endpoints.size(); i++) {
                Endpoint endpoint = endpoints.get(i);
                inFlight += endpoint.inFlight();
                weight += endpoint.weight() * endpoint.warmth(now, slowStart);
            }
            return inFlight / weight;
        }

        /** The recent success rate of its endpoints. */
        double health(long now) {
            double failed = 0;
            for (int i = 0; i < endpoints.size(); i++) {
                failed += endpoints.get(i).errorRate(now);
            }
            return 1 - failed / endpoints.size();
        }
    }
}
