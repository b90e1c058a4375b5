package meridian.cache.region;

/**
 * The multi-region mode of the cache.
 *
 * @param home the writing region, if only one writes
 */
public record Regions(Mode mode, String home) {
    public static final Regions GLOBAL = new Regions(Mode.GLOBAL, "");

    /** The values of {@code cache.regions}. */
    public enum Mode {
        /** One cache, wherever its nodes are. */
        GLOBAL,
        /** Each region has its own; only deletions reach the others. */
        LOCAL,
        /** One region writes, the others read their replicas. */
        HOME,
        /** All write. */
        ACTIVE
    }

    public Regions {
        if ((mode == Mode.HOME) == home.isEmpty()) {
            throw new IllegalArgumentException("cache.home and `cache.regions: home` go together: set both or neither");
        }
    }

    /** Whether each region has its own primaries. */
    public boolean areApart() {
        return mode != Mode.GLOBAL;
    }

    /** Whether values are replicated between regions. */
    public boolean shareValues() {
        return mode == Mode.HOME || mode == Mode.ACTIVE;
    }
}
