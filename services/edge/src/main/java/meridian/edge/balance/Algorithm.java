package meridian.edge.balance;

/** Load balancing algorithm; written in kebab-case in the configuration. */
public enum Algorithm {
    /** The endpoint likely to respond first, by requests in flight, latency and errors. */
    ADAPTIVE,
    RANDOM,
    /** Round robin, ignoring weights. */
    ROUND_ROBIN,
    /** Smooth weighted round robin. */
    WEIGHTED_ROUND_ROBIN,
    /** Fewest requests in flight relative to weight. */
    LEAST_REQUESTS,
    /** Power of two choices, by requests in flight. */
    TWO_CHOICES,
    /** Power of two choices, by peak latency times requests in flight. */
    PEAK_EWMA,
    /** Consistent hashing with a ring. */
    KETAMA,
    /** Consistent hashing with a lookup table: more even than a ring. */
    MAGLEV,
    /** Weighted by the spare capacity that nodes report. */
    RESOURCES,
    /** The nearest region with spare capacity. */
    NEAREST
}
