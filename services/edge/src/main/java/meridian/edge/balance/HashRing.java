package meridian.edge.balance;

import java.time.Duration;
import java.util.List;
import meridian.base.Ticker;

/**
 * A circle of places that each belong to an endpoint. A request goes to the owner of the place that its hash points to or,
 * where that one has too much to do, to the owner of a later place (Mirrokni, Thorup, Zadimoghaddam, "Consistent Hashing
 * with Bounded Loads"). While an endpoint warms up it takes over the hashes that are its own one after the other, and keeps
 * those it has.
 */
final class HashRing {
    /** How many places are looked at for each endpoint; nearly all endpoints are among their owners. */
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

    /** What part of all requests each endpoint should get by its weight. */
    static double[] parts(List<Endpoint> endpoints) {
        double sum = endpoints.stream().mapToInt(Endpoint::weight).sum();
        return endpoints.stream()
                .mapToDouble(endpoint -> endpoint.weight() / sum)
                .toArray();
    }

    Endpoint from(int place, long spreadHash) {
        long now = ticker.nanos();
        double room = room();
        double rank = SplitMix.fraction(SplitMix.mix(spreadHash));
        for (int i = 0; i < TRIES * parts.length; i++) {
            int owner = owners[(place + i) % owners.length];
            if (hasRoom(owner, room) && rank < endpoints.get(owner).warmth(now, slowStart)) {
                return endpoints.get(owner);
            }
        }
        return anyWithRoom(owners[place], room);
    }

    private Endpoint anyWithRoom(int first, double room) {
        for (int i = 0; i < parts.length; i++) {
            int owner = (first + i) % parts.length;
            if (hasRoom(owner, room)) {
                return endpoints.get(owner);
            }
        }
        return endpoints.get(first);
    }

    private double room() {
        int inFlight = 1;
        for (int i = 0; i < parts.length; i++) {
            inFlight += endpoints.get(i).inFlight();
        }
        return inFlight * loadFactor;
    }

    private boolean hasRoom(int owner, double room) {
        return endpoints.get(owner).inFlight() < Math.ceil(room * parts[owner]);
    }
}
