package meridian.edge.balance;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import meridian.base.Invariant;
import meridian.base.Randomness;
import meridian.base.SplitMix;
import meridian.base.Ticker;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * Load balancing configuration of a service.
 *
 * @param decay how long latencies and errors are remembered; endpoints are created with it
 * @param slowStart the time in which a new or recovered endpoint reaches its full share
 * @param loadFactor the multiple of the mean load above which hashing skips an endpoint
 * @param reportAgeMax the age after which a node's report is ignored
 * @param regions nearest first, starting with the gateway's own
 * @param spillOver requests in flight per unit of weight above which a region spills over to the next
 */
public record BalanceConfig(
        Algorithm by,
        Duration decay,
        Duration slowStart,
        double loadFactor,
        Duration reportAgeMax,
        List<String> regions,
        int spillOver) {
    static final Duration DECAY = Duration.ofSeconds(10);

    private static final Kind<Algorithm> ALGORITHM = Kind.oneOf(Algorithm.class);

    public BalanceConfig {
        regions = List.copyOf(regions);
        if (!(loadFactor > 1)) {
            throw new IllegalArgumentException(
                    "load-factor " + loadFactor + " is not above the mean: choose more than 1, such as 1.25");
        }
    }

    /** Whether it is to use the cluster's regions. */
    public boolean needsRegions() {
        return by == Algorithm.NEAREST && regions.isEmpty();
    }

    public BalanceConfig withRegions(List<String> nearestFirst) {
        return new BalanceConfig(by, decay, slowStart, loadFactor, reportAgeMax, nearestFirst, spillOver);
    }

    public static BalanceConfig read(Fields fields) {
        return read(fields, Algorithm.ADAPTIVE);
    }

    public static BalanceConfig read(Fields fields, Algorithm byDefault) {
        return new BalanceConfig(
                fields.value(
                        "by",
                        ALGORITHM,
                        Kind.written(byDefault),
                        "The load balancing algorithm. With endpoints from the registry the default is nearest."),
                fields.value("decay", Kinds.DURATION, "10s", "How long latencies and errors are remembered."),
                fields.value(
                        "slow-start",
                        Kinds.DURATION,
                        "10s",
                        "The time in which a new or recovered endpoint reaches its full share."),
                fields.value(
                        "load-factor",
                        Kinds.FACTOR,
                        "1.25",
                        "For ketama and maglev: the multiple of the mean load above which other endpoints take an endpoint's requests."),
                fields.value(
                        "report-age-max",
                        Kinds.DURATION,
                        "30s",
                        "For resources: the age after which a node's report is ignored."),
                fields.values(
                        "regions",
                        Kinds.NAME,
                        "For nearest: the regions, nearest first, beginning with the gateway's own. In a node by default the cluster's, by round trip."),
                fields.value(
                        "spill-over",
                        Kinds.COUNT,
                        "50",
                        "For nearest: requests in flight per endpoint of weight 1 above which a region spills over to the next."));
    }

    /**
     * Creates a balancer. Endpoints of weight 0 are chosen only if there are no others.
     *
     * @param endpoints one or more; when they change, a new balancer replaces this one
     * @param randomness used only for a seed
     */
    public Balancer over(List<Endpoint> endpoints, Ticker ticker, Randomness randomness) {
        Invariant.check(!endpoints.isEmpty(), "nothing to choose from");
        List<Endpoint> weighty = endpoints.stream()
                .filter(endpoint -> endpoint.place().weight() > 0)
                .toList();
        return choosing(weighty.isEmpty() ? List.copyOf(endpoints) : weighty, ticker, new SplitMix(randomness));
    }

    private Balancer choosing(List<Endpoint> endpoints, Ticker ticker, SplitMix dice) {
        Shares shares = new Shares(endpoints, ticker, this::weigh);
        return switch (by) {
            case ADAPTIVE -> new Adaptive(shares, dice);
            case RANDOM -> new RandomChoice(shares, dice);
            case ROUND_ROBIN -> new RoundRobin(new Shares(endpoints, ticker, this::weighEqually), dice, slowStart);
            case WEIGHTED_ROUND_ROBIN -> new WeightedRoundRobin(shares);
            case LEAST_REQUESTS -> new LeastRequests(shares, dice);
            case TWO_CHOICES -> new TwoChoices(shares, dice, (endpoint, share, _) -> endpoint.inFlight() / share);
            case PEAK_EWMA -> new TwoChoices(shares, dice, TwoChoices::predictedNanos);
            case KETAMA -> new Ketama(endpoints, ticker, this);
            case MAGLEV -> new Maglev(endpoints, ticker, this);
            case RESOURCES ->
                new WeightedRoundRobin(new Shares(endpoints, ticker, new Resources(slowStart, reportAgeMax)));
            case NEAREST -> {
                Function<List<Endpoint>, Balancer> within =
                        near -> new Adaptive(new Shares(near, ticker, this::weigh), dice);
                yield new Nearest(endpoints, dice, ticker, this, within);
            }
        };
    }

    private void weigh(List<Endpoint> endpoints, long now, double[] weights) {
        for (int i = 0; i < weights.length; i++) {
            weights[i] = endpoints.get(i).weight() * endpoints.get(i).warmth(now, slowStart);
        }
    }

    private void weighEqually(List<Endpoint> endpoints, long now, double[] weights) {
        for (int i = 0; i < weights.length; i++) {
            weights[i] = endpoints.get(i).warmth(now, slowStart);
        }
    }
}
