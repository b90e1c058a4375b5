package meridian.edge.service;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Randomness;
import meridian.base.Ticker;
import meridian.component.GatewayLoad;
import meridian.edge.balance.Algorithm;
import meridian.edge.balance.Endpoint;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import meridian.server.PrivateNetwork;
import org.jspecify.annotations.Nullable;

/**
 * A named set of endpoints. It chooses one for each request, and learns from the outcome. Before {@link #start} it has
 * only the configured endpoints, and does not monitor them.
 */
public final class Service implements AutoCloseable {
    private final String name;
    private final Ticker ticker;
    private final CircuitBreaker circuitBreaker;
    private final ServiceEndpoints members;
    private final EndpointMonitor upkeep;
    private volatile ServiceConfig config;

    /** Null unless the service is autoscaled. */
    private volatile @Nullable LoadMeter meter;

    public Service(String name, ServiceConfig config, Ticker ticker, Randomness randomness) {
        this.name = name;
        this.config = config;
        this.ticker = ticker;
        this.circuitBreaker = new CircuitBreaker(name, config, ticker);
        this.members = new ServiceEndpoints(name, config, ticker, randomness);
        members.onAvailable(() -> ifTracked(LoadMeter::resumeAll));
        this.upkeep = new EndpointMonitor(name, config, members, ticker, randomness);
        members.place(config.endpoints());
    }

    /**
     * Starts discovery, health checks and outlier detection.
     *
     * @throws IllegalArgumentException if a required discovery source is unavailable
     */
    public void start(Map<Discovery.By, EndpointResolver> directories, PrivateNetwork network) {
        upkeep.start(directories, network);
    }

    /** Completes once the endpoints are known, which discovery may delay. */
    public CompletableFuture<Void> located() {
        return upkeep.located();
    }

    /**
     * Applies new settings. Requests in flight are unaffected, and remaining endpoints keep their state.
     *
     * @throws IllegalArgumentException if a required discovery source is unavailable; nothing changes then
     */
    public void update(ServiceConfig newConfig) {
        upkeep.configure(newConfig);
        circuitBreaker.configure(newConfig);
        config = newConfig;
    }

    public String name() {
        return name;
    }

    /** The regions of its endpoints; the empty string stands for an endpoint without one. */
    public Set<String> regions() {
        return members.regions();
    }

    public ServiceConfig config() {
        return config;
    }

    /**
     * Reserves a request slot at an endpoint for one attempt. Called concurrently by all event loops; never blocks.
     *
     * @param tried endpoints of earlier attempts, avoided while there are others
     */
    public Choice choose(Request request, List<Endpoint> tried) {
        ServiceConfig now = config;
        Algorithm by = now.balance().by();
        boolean isHashed = by == Algorithm.KETAMA || by == Algorithm.MAGLEV;
        int share = now.priority().share(request.headers());
        return choose(now, isHashed ? now.hash().of(request) : 0, share, tried);
    }

    /** As above, for TCP and UDP. */
    public Choice choose(int hash, List<Endpoint> tried) {
        return choose(config, HashKey.mix(hash), PriorityConfig.ALL, tried);
    }

    private Choice choose(ServiceConfig now, int hash, int share, List<Endpoint> tried) {
        boolean isRetry = !tried.isEmpty();
        Reply refusal = circuitBreaker.enter(share, isRetry);
        if (refusal != null) {
            return new Choice.None(refusal, false);
        }
        CircuitBreakerConfig.Bound bound = now.breaker().endpointBound(now.protocol());
        ActiveEndpoints activeEndpoints = members.activeEndpoints();
        ServiceEndpoint member = activeEndpoints.enter(hash, tried, bound.max());
        if (member != null) {
            ifTracked(LoadMeter::update);
            return new Attempt(this, member, isRetry, ticker.nanos());
        }
        circuitBreaker.leave(isRetry);
        return new Choice.None(
                CircuitBreaker.refusal(
                        activeEndpoints.isEmpty()
                                ? "The service " + name + " has no endpoints now: "
                                        + (meter == null ? "list some, or end the draining of one." : "try again soon.")
                                : "Each endpoint of the service " + name + " has as many requests in flight as "
                                        + bound.name() + " allows (" + bound.max() + "): try again soon."),
                activeEndpoints.isEmpty());
    }

    /** See {@link GatewayLoad#track}. */
    public void track(Runnable onHold) {
        if (meter == null) {
            meter = new LoadMeter(ticker, circuitBreaker::active, onHold);
        }
    }

    public void untrack() {
        Optional<LoadMeter> last = Optional.ofNullable(meter);
        meter = null;
        last.ifPresent(LoadMeter::resumeAll);
    }

    private void ifTracked(Consumer<LoadMeter> action) {
        LoadMeter current = meter;
        if (current != null) {
            action.accept(current);
        }
    }

    public Optional<GatewayLoad.Counters> counters() {
        return Optional.ofNullable(meter).map(LoadMeter::counters);
    }

    /** Counts a request or a connection, once for all its attempts. */
    public void received(boolean isForwarded) {
        ifTracked(current -> current.received(isForwarded));
    }

    /**
     * Holds a request of an autoscaled service until it has an endpoint.
     *
     * @param resume called once, by any thread; it must not block
     * @return false if the request must be refused instead
     */
    public boolean hold(Runnable resume) {
        LoadMeter current = meter;
        if (current == null || !current.hold(resume, config.hold().requestsMax())) {
            return false;
        }
        if (!members.activeEndpoints().isEmpty()) {
            current.resumeAll();
        }
        return true;
    }

    public void cancelHold(Runnable resume) {
        ifTracked(current -> current.cancel(resume));
    }

    /** Returns the responses of each endpoint. */
    public Stream<Map.Entry<Address, GatewayLoad.Responses>> responses() {
        return members.all().stream()
                .map(each -> Map.entry(
                        each.endpoint().place().address(), each.stats().responses()));
    }

    /** See {@link GatewayLoad#uses}. */
    public boolean uses(Address endpoint) {
        return members.uses(endpoint);
    }

    /** Checks the budget for a retry or a hedge. An allowed one is counted by the choice that follows immediately. */
    public boolean mayRetry() {
        return circuitBreaker.mayRetry();
    }

    /** Periodic maintenance, called by the thread of {@link #start}. */
    long maintain() {
        return upkeep.maintain(ticker.nanos());
    }

    long nanos() {
        return ticker.nanos();
    }

    void responded(long now, long latencyNanos) {
        circuitBreaker.responded(now, latencyNanos);
        ifTracked(current -> current.responded(latencyNanos));
    }

    void left(boolean isRetry) {
        circuitBreaker.leave(isRetry);
        ifTracked(LoadMeter::update);
    }

    void learned(ServiceEndpoint member, long latencyNanos, boolean isFailed, boolean isUnanswered) {
        int inRow = member.stats().add(latencyNanos, isFailed, isUnanswered);
        if (inRow > 0 && inRow % config.detector().unansweredMax() == 0) {
            upkeep.wake();
        }
    }

    /** The endpoint at an address, to drain, reweight or eject it. */
    public Optional<Endpoint> find(Address address) {
        return members.all().stream()
                .map(ServiceEndpoint::endpoint)
                .filter(endpoint -> endpoint.place().address().equals(address))
                .findFirst();
    }

    /** Sends it no new requests; those in flight continue. */
    public void drain(Endpoint endpoint) {
        members.change(endpoint, member -> member.drain(true));
    }

    /** Ends a drain or an ejection. */
    public void readmit(Endpoint endpoint) {
        members.change(endpoint, ServiceEndpoint::readmit);
    }

    /** Ejects it temporarily, regardless of its health and of how many others remain. */
    public void eject(Endpoint endpoint, Duration time) {
        members.change(endpoint, member -> member.ejectFor(ticker.nanos(), time.toNanos()));
        upkeep.wake();
    }

    /** Overrides the weight until the configured one changes. */
    public void weigh(Endpoint endpoint, int weight) {
        members.change(endpoint, member -> member.weigh(weight));
    }

    public ServiceStatus status() {
        long now = ticker.nanos();
        return new ServiceStatus(
                name,
                circuitBreaker.active(),
                circuitBreaker.retries(),
                circuitBreaker.limit(),
                members.isPanicking(),
                members.all().stream().map(member -> member.status(now)).toList());
    }

    /** Attempts in flight may still complete. */
    @Override
    public void close() {
        upkeep.close();
    }
}
