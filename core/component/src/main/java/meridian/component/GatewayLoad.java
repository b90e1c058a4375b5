package meridian.component;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import meridian.base.Address;

/** The load of this node's gateway, for autoscaling. No method blocks. */
public interface GatewayLoad {
    /**
     * Replaces the set of scaled services. The gateway measures their load, and holds their requests while they have no
     * endpoints.
     *
     * @param onHold receives the service when it begins to hold requests; it must not block
     */
    void track(Set<String> services, Consumer<String> onHold);

    /** Returns a service's counters, or nothing if the gateway lacks the service or does not track it. */
    Optional<Counters> counters(String service);

    /** Returns whether a service still has this endpoint, or a request in flight to it. */
    boolean uses(Address endpoint);

    /** Returns the responses of those of the endpoints that a service has, since it has them. */
    Map<Address, Responses> responses(Set<Address> endpoints);

    /** Returns those of all endpoints, by the names of their services. */
    Map<String, Map<Address, Responses>> responsesByService();

    /**
     * @param errors those with a status from 500
     * @param latencySeconds the sum of all
     */
    record Responses(long count, long errors, double latencySeconds) {
        public static final Responses NONE = new Responses(0, 0, 0);

        public Responses plus(Responses other) {
            return new Responses(count + other.count, errors + other.errors, latencySeconds + other.latencySeconds);
        }

        public Responses minus(Responses other) {
            return new Responses(count - other.count, errors - other.errors, latencySeconds - other.latencySeconds);
        }

        public double errorRate() {
            return count == 0 ? 0 : (double) errors / count;
        }
    }

    /**
     * Totals since the measurement began.
     *
     * @param id differs for each measurement
     * @param active the requests that are in flight or held now
     * @param activeSeconds the integral of {@code active}
     * @param forwarded requests that went to another region's gateway, and are counted there
     * @param latencySeconds the sum over all responses
     */
    record Counters(
            long id,
            double seconds,
            int active,
            double activeSeconds,
            long requests,
            long forwarded,
            long responses,
            double latencySeconds) {}
}
