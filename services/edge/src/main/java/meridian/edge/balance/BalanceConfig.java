package meridian.edge.balance;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import meridian.base.Invariant;
import meridian.base.Randomness;
import meridian.base.Ticker;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * How a service chooses among its endpoints.
 *
 * @param decay how long latencies and errors are remembered; endpoints are made with it
 * @param slowStart the time in which a new or recovered endpoint comes to its full share
 * @param loadFactor how much more than the mean load an endpoint may have before hashing passes it over
 * @param reportAgeMax after which a node's report counts for nothing
 * @param regions nearest first, beginning with the gateway's own
 * @param spillOver how many requests in flight a region takes for each weight of 1 before the next region helps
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
                    "load-factor " + loadFactor + " leaves no room above the mean: choose more than 1, such as 1.25");
        }
        if (by == Algorithm.NEAREST && regions.isEmpty()) {
            throw new IllegalArgumentException(
                    "by nearest needs to know what is near: list regions, beginning with the gateway's own");
        }
    }

    public static BalanceConfig read(Fields fields) {
        return new BalanceConfig(
                fields.value("by", ALGORITHM, "adaptive", "How to choose among the endpoints."),
                fields.value("decay", Kinds.DURATION, "10s", "How long latencies and errors are remembered."),
                fields.value(
                        "slow-start",
                        Kinds.DURATION,
                        "10s",
                        "The time in which a new or recovered endpoint comes to its full share."),
                fields.value(
                        "load-factor",
                        Kinds.FACTOR,
                        "1.25",
                        "For ketama and maglev: how much more than the mean load an endpoint may have before others take"
                                + " its requests."),
                fields.value(
                        "report-age-max",
                        Kinds.DURATION,
                        "30s",
                        "For resources: after this time a node's report counts for nothing."),
                fields.values(
                        "regions",
                        Kinds.NAME,
                        "For nearest: the regions, nearest first, beginning with the gateway's own."),
                fields.value(
                        "spill-over",
                        Kinds.COUNT,
                        "50",
                        "For nearest: how many requests in flight a region takes for each endpoint of weight 1 before the"
                                + " next region helps."));
    }

    /**
     * Makes what chooses. Endpoints of weight 0 are chosen only if there are no others.
     *
     * @param endpoints one or more; when they change, another balancer takes the place of this one
     * @param randomness asked for a seed only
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
