package meridian.edge.service;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.base.Address;
import meridian.base.Randomness;
import meridian.base.Ticker;
import meridian.edge.balance.Algorithm;
import meridian.edge.balance.Endpoint;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;

/**
 * A named set of endpoints. It says who takes a request, and learns from how that went. Until {@link #start} it knows only
 * the endpoints that the configuration lists, and nobody looks after them.
 */
public final class Service implements AutoCloseable {
    private final String name;
    private final Ticker ticker;
    private final CircuitBreaker circuitBreaker;
    private final ServiceEndpoints members;
    private final EndpointMonitor upkeep;
    private volatile ServiceConfig config;

    public Service(String name, ServiceConfig config, Ticker ticker, Randomness randomness) {
        this.name = name;
        this.config = config;
        this.ticker = ticker;
        this.circuitBreaker = new CircuitBreaker(name, config, ticker);
        this.members = new ServiceEndpoints(name, config, ticker, randomness);
        this.upkeep = new EndpointMonitor(name, config, members, ticker, randomness);
        members.place(config.endpoints());
    }

    /**
     * Begins to discover endpoints, to check them and to leave alone those that do worse than others.
     *
     * @throws IllegalArgumentException when the service needs a directory that is not there
     */
    public void start(Map<Discovery.By, EndpointResolver> directories) {
        upkeep.start(directories);
    }

    /** Completes once it is known where the endpoints are, which a directory may take a while to say. */
    public CompletableFuture<Void> located() {
        return upkeep.located();
    }

    /**
     * Goes on with other settings. Requests under way are not touched, and endpoints that stay keep all that is known of
     * them.
     *
     * @throws IllegalArgumentException when the service needs a directory that is not there; then nothing changes
     */
    public void update(ServiceConfig newConfig) {
        upkeep.configure(newConfig);
        circuitBreaker.configure(newConfig);
        config = newConfig;
    }

    public String name() {
        return name;
    }

    public ServiceConfig config() {
        return config;
    }

    /**
     * Takes a place at an endpoint for one attempt. Called by all event loops at once; never waits.
     *
     * @param tried those of earlier attempts, to be avoided while there are others
     */
    public Choice choose(Request request, List<Endpoint> tried) {
        ServiceConfig now = config;
        Algorithm by = now.balance().by();
        boolean isHashed = by == Algorithm.KETAMA || by == Algorithm.MAGLEV;
        int share = now.priority().share(request.headers());
        return choose(now, isHashed ? now.hash().of(request) : 0, share, tried);
    }

    /** As above for what is no HTTP. */
    public Choice choose(int hash, List<Endpoint> tried) {
        return choose(config, HashKey.mix(hash), PriorityConfig.ALL, tried);
    }

    private Choice choose(ServiceConfig now, int hash, int share, List<Endpoint> tried) {
        boolean isRetry = !tried.isEmpty();
        Reply refusal = circuitBreaker.enter(share, isRetry);
        if (refusal != null) {
            return new Choice.None(refusal);
        }
        CircuitBreakerConfig.Bound bound = now.breaker().endpointBound(now.protocol());
        ActiveEndpoints activeEndpoints = members.activeEndpoints();
        ServiceEndpoint member = activeEndpoints.enter(hash, tried, bound.max());
        if (member != null) {
            return new Attempt(this, member, isRetry, ticker.nanos());
        }
        circuitBreaker.leave(isRetry);
        return new Choice.None(CircuitBreaker.refusal(
                activeEndpoints.isEmpty()
                        ? "The service " + name + " has no endpoints now: list some, or end the draining of one."
                        : "Each endpoint of the service " + name + " has as many requests under way as " + bound.name()
                                + " allows (" + bound.max() + "): try again soon."));
    }

    /** Asks the budget for a retry or a hedge. What it allows counts from the choice that follows at once. */
    public boolean mayRetry() {
        return circuitBreaker.mayRetry();
    }

    /** What is done from time to time; {@link #start} has a thread that calls it. */
    long maintain() {
        return upkeep.maintain(ticker.nanos());
    }

    long nanos() {
        return ticker.nanos();
    }

    void answered(long now, long latencyNanos) {
        circuitBreaker.answered(now, latencyNanos);
    }

    void left(boolean isRetry) {
        circuitBreaker.leave(isRetry);
    }

    void learned(ServiceEndpoint member, long latencyNanos, boolean isFailed, boolean isUnanswered) {
        int inRow = member.stats().add(latencyNanos, isFailed, isUnanswered);
        if (inRow > 0 && inRow % config.detector().unansweredMax() == 0) {
            upkeep.wake();
        }
    }

    /** The endpoint at an address, to be drained, weighed or ejected. */
    public Optional<Endpoint> find(Address address) {
        return members.all().stream()
                .map(ServiceEndpoint::endpoint)
                .filter(endpoint -> endpoint.place().address().equals(address))
                .findFirst();
    }

    /** Sends it no new requests; those under way go on. */
    public void drain(Endpoint endpoint) {
        members.change(endpoint, member -> member.drain(true));
    }

    /** Ends a draining or an ejection. */
    public void readmit(Endpoint endpoint) {
        members.change(endpoint, ServiceEndpoint::readmit);
    }

    /** Leaves it alone for a while, whatever it does and however many others are left. */
    public void eject(Endpoint endpoint, Duration time) {
        members.change(endpoint, member -> member.ejectFor(ticker.nanos(), time.toNanos()));
        upkeep.wake();
    }

    /** Holds until the endpoint gets another weight where it is listed. */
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

    /** Whoever has an attempt may still end it. */
    @Override
    public void close() {
        upkeep.close();
    }
}
