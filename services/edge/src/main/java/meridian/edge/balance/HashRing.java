package meridian.edge.balance;

import java.time.Duration;
import java.util.List;
import meridian.base.SplitMix;
import meridian.base.Ticker;

/**
 * Consistent hash ring with bounded loads. A request goes to the owner of its hash's slot or, if that endpoint is
 * overloaded, of a later slot (Mirrokni, Thorup, Zadimoghaddam, "Consistent Hashing with Bounded Loads"). During slow
 * start an endpoint gradually takes over its hashes, and keeps those it has.
 */
final class HashRing {
    /** Slots probed per endpoint; enough to cover nearly all endpoints. */
    private static final int TRIES = 4;

    private final List<Endpoint> endpoints;
    private final int[] owners;
    private final double[] parts;
    private final Ticker ticker;
    private final Duration slowStart;
    private final double loadFactor;

    HashRing(List<Endpoint> endpoints, int[] owners, Ticker ticker, BalanceConfig config) {
        this.endpoints = endpoints;
        this.owners = owners;
        this.parts = parts(endpoints);
        this.ticker = ticker;
        this.slowStart = config.slowStart();
        this.loadFactor = config.loadFactor();
    }

    /** Each endpoint's fraction of the requests, by weight. */
    static double[] parts(List<Endpoint> endpoints) {
        double sum = endpoints.stream().mapToInt(Endpoint::weight).sum();
        return endpoints.stream()
                .mapToDouble(endpoint -> endpoint.weight() / sum)
                .toArray();
    }

    Endpoint from(int place, long spreadHash) {
        long now = ticker.nanos();
        double capacity = capacity();
        double rank = SplitMix.fraction(SplitMix.mix(spreadHash));
        for (int i = 0; i < TRIES * parts.length; i++) {
            int owner = owners[(place + i) % owners.length];
            if (hasCapacity(owner, capacity) && rank < endpoints.get(owner).warmth(now, slowStart)) {
                return endpoints.get(owner);
            }
        }
        return anyWithCapacity(owners[place], capacity);
    }

    private Endpoint anyWithCapacity(int first, double capacity) {
        for (int i = 0; i < parts.length; i++) {
            int owner = (first + i) % parts.length;
            if (hasCapacity(owner, capacity)) {
                return endpoints.get(owner);
            }
        }
        return endpoints.get(first);
    }

    private double capacity() {
        int inFlight = 1;
        for (int i = 0; i < parts.length; i++) {
            inFlight += endpoints.get(i).inFlight();
        }
        return inFlight * loadFactor;
    }

    private boolean hasCapacity(int owner, double capacity) {
        return endpoints.get(owner).inFlight() < Math.ceil(capacity * parts[owner]);
    }
}
