package meridian.edge.service;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import meridian.base.Randomness;
import meridian.base.Ticker;
import meridian.edge.balance.EndpointInfo;
import meridian.server.PrivateNetwork;
import meridian.server.Tasks;
import meridian.server.config.Kind;
import org.jspecify.annotations.Nullable;

/** Background thread for a service's endpoints: discovery, health checks and outlier detection. */
final class EndpointMonitor implements AutoCloseable {

    private final String service;
    private final ServiceEndpoints members;
    private final Ticker ticker;
    private final Randomness randomness;
    private final CompletableFuture<Void> located = new CompletableFuture<>();
    private ServiceConfig config;
    private Map<Discovery.By, EndpointResolver> directories = Map.of();
    private PrivateNetwork network = PrivateNetwork.NONE;
    private List<EndpointInfo> found = List.of();
    private EndpointResolver.@Nullable Watch watch;
    private volatile @Nullable HealthChecks healthChecks;
    private volatile @Nullable Thread thread;
    private volatile boolean closed;

    EndpointMonitor(
            String service, ServiceConfig config, ServiceEndpoints members, Ticker ticker, Randomness randomness) {
        this.service = service;
        this.config = config;
        this.members = members;
        this.ticker = ticker;
        this.randomness = randomness;
    }

    synchronized void start(Map<Discovery.By, EndpointResolver> known, PrivateNetwork privateNetwork) {
        network = privateNetwork;
        directories = Map.copyOf(known);
        EndpointResolver endpointResolver = endpointResolver(config);
        healthChecks = healthChecks(config);
        watch(endpointResolver);
        thread = Tasks.startService("upkeep-" + service, this::run);
    }

    synchronized void configure(ServiceConfig newConfig) {
        boolean isStarted = thread != null;
        EndpointResolver endpointResolver = isStarted ? endpointResolver(newConfig) : null;
        HealthChecks newCheckups = isStarted ? healthChecks(newConfig) : null;
        boolean isElsewhere = !newConfig.discovery().equals(config.discovery());
        if (isElsewhere) {
            // Requests need endpoints until discovery has responded.
            found = endpointResolver == null ? List.of() : places();
        }
        config = newConfig;
        healthChecks = newCheckups;
        members.configure(newConfig, places());
        if (isElsewhere) {
            watch(endpointResolver);
        }
        wake();
    }

    private @Nullable EndpointResolver endpointResolver(ServiceConfig of) {
        if (of.discovery().isEmpty()) {
            return null;
        }
        Discovery.By by = of.discovery().get().by();
        EndpointResolver endpointResolver = directories.get(by);
        if (endpointResolver == null) {
            throw new IllegalArgumentException("service " + service + " looks for its endpoints in " + Kind.written(by)
                    + ", which this gateway does not have: list them or run it inside a node");
        }
        return endpointResolver;
    }

    private @Nullable HealthChecks healthChecks(ServiceConfig of) {
        return of.health()
                .map(health -> new HealthChecks(
                        health,
                        new EndpointProbe(health, of, network, ticker),
                        members,
                        Tasks.VIRTUAL,
                        ticker,
                        randomness))
                .orElse(null);
    }

    private void watch(@Nullable EndpointResolver endpointResolver) {
        if (watch != null) {
            watch.close();
            watch = null;
        }
        Optional<Discovery> discovery = config.discovery();
        if (endpointResolver != null && discovery.isPresent()) {
            Discovery wanted = discovery.get();
            watch = endpointResolver.watch(wanted.name(), places -> found(wanted, places));
        } else {
            located.complete(null);
        }
    }

    private synchronized void found(Discovery by, List<EndpointInfo> places) {
        if (closed || !config.discovery().equals(Optional.of(by))) {
            return;
        }
        found = List.copyOf(places);
        members.place(places());
        located.complete(null);
        wake();
    }

    CompletableFuture<Void> located() {
        return located;
    }

    private List<EndpointInfo> places() {
        List<EndpointInfo> places = new ArrayList<>(config.endpoints());
        places.addAll(found);
        return places;
    }

    private void run() {
        while (!closed) {
            long now = ticker.nanos();
            LockSupport.parkNanos(this, maintain(now) - now);
        }
    }

    /** @return the time of the next run */
    long maintain(long now) {
        long next = members.maintain(now);
        HealthChecks current = healthChecks;
        long check = current == null ? next : current.maintain(now);
        return check - next < 0 ? check : next;
    }

    void wake() {
        LockSupport.unpark(thread);
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (watch != null) {
            watch.close();
        }
        wake();
    }
}
