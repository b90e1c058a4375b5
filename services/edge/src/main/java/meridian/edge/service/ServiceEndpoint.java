package meridian.edge.service;

import java.time.Duration;
import java.util.Optional;
import meridian.edge.balance.Endpoint;
import meridian.edge.balance.EndpointInfo;

/**
 * An endpoint of a service, with its health, drain and ejection state. Only {@link ServiceEndpoints} changes that,
 * under its lock.
 */
final class ServiceEndpoint {
    private final Endpoint endpoint;
    private final EndpointStats stats = new EndpointStats();
    private EndpointInfo given;
    private volatile boolean well;
    private volatile boolean drained;
    private volatile boolean ejected;
    private volatile long ejectedUntil;
    private int ejections;
    private int checksInRow;
    private boolean checked;
    private boolean proven;

    ServiceEndpoint(Endpoint endpoint, EndpointInfo given, boolean well) {
        this.endpoint = endpoint;
        this.given = given;
        this.well = well;
    }

    Endpoint endpoint() {
        return endpoint;
    }

    EndpointStats stats() {
        return stats;
    }

    boolean isDrained() {
        return drained;
    }

    boolean isEjected() {
        return ejected;
    }

    boolean serves() {
        return well && !ejected && !drained;
    }

    long ejectedUntil() {
        return ejectedUntil;
    }

    /** Only changes apply, so that a manual weight lasts until the configured one changes. */
    ServiceEndpoint placed(EndpointInfo place) {
        if (!place.equals(given)) {
            given = place;
            endpoint.placed(place);
        }
        return this;
    }

    void weigh(int weight) {
        EndpointInfo place = endpoint.place();
        endpoint.placed(new EndpointInfo(place.address(), weight, place.region()));
    }

    void drain(boolean drain) {
        drained = drain;
    }

    /** Repeated ejections get longer. */
    void eject(long now, Duration first, Duration most) {
        ejections++;
        ejectFor(now, Math.min(first.toNanos() * ejections, most.toNanos()));
    }

    void ejectFor(long now, long nanos) {
        ejected = true;
        ejectedUntil = now + nanos;
    }

    void readmit() {
        drained = false;
        if (ejected) {
            ejected = false;
            stats.resetFailures();
        }
    }

    /** @return whether its ejection has just expired */
    boolean returns(long now) {
        if (!ejected || now - ejectedUntil < 0) {
            return false;
        }
        ejected = false;
        stats.resetFailures();
        return true;
    }

    /** Records an interval without a reason to eject it. */
    void behaved() {
        ejections = Math.max(0, ejections - 1);
    }

    /**
     * The very first check decides at once, and so does the first success: a check that times out because the gateway
     * has just started costs at most one interval.
     *
     * @return whether its health changed
     */
    boolean checked(boolean passed, HealthConfig config) {
        int needed = passed ? (proven ? config.healthyAfter() : 1) : (checked ? config.unhealthyAfter() : 1);
        checked = true;
        proven |= passed;
        checksInRow = passed == well ? 0 : checksInRow + 1;
        if (checksInRow < needed) {
            return false;
        }
        checksInRow = 0;
        well = passed;
        return true;
    }

    /** Health checks were disabled. */
    void trusted() {
        well = true;
        checked = false;
        proven = false;
        checksInRow = 0;
    }

    /** Reserves a request slot, if one is free. */
    boolean enter(int requestsMax) {
        endpoint.began();
        if (endpoint.inFlight() <= requestsMax) {
            return true;
        }
        endpoint.ended();
        return false;
    }

    ServiceStatus.EndpointStatus status(long now) {
        return new ServiceStatus.EndpointStatus(
                endpoint.place(),
                well,
                drained,
                ejected ? Optional.of(Duration.ofNanos(Math.max(0, ejectedUntil - now))) : Optional.empty(),
                endpoint.inFlight(),
                Duration.ofNanos((long) endpoint.latencyNanos(now)),
                endpoint.errorRate(now),
                stats.ended(),
                stats.failed());
    }
}
