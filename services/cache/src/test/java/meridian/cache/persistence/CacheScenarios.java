package meridian.cache.persistence;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import meridian.testkit.Canary;
import meridian.testkit.Scenario;

/** The scenario for the persistent cache, and the injected bugs that it must detect. */
public final class CacheScenarios {
    public static final Scenario CACHE = scenario("cache", Bug.NONE);

    private static final int SEEDS_MAX = 30;

    private CacheScenarios() {}

    /** Bugs that are injected around the real code: in its settings, its messages and its store. */
    enum Bug {
        NONE,
        /** Replies do not wait for the commit, as with {@code everysec}. */
        REPLY_BEFORE_COMMIT,
        /** A replica confirms an fsync that it has not done. */
        NO_REPLICA_FSYNC,
        /** A voter reports its position to a candidate, but still accepts the batches of the old primary. */
        NO_FENCE,
        /** A candidate wins although a voter is ahead of it. */
        STALE_CANDIDATE,
        /** The primary changes its voters, but the store keeps the old ones. */
        VOTERS_NOT_STORED
    }

    private static Scenario scenario(String name, Bug bug) {
        return new Scenario(name, (seed, _) -> new CacheRun(seed, bug));
    }

    public static List<Canary> canaries() {
        return Stream.of(Bug.values())
                .skip(1)
                .map(bug -> new Canary(
                        scenario("cache-" + bug.name().toLowerCase(Locale.ROOT).replace('_', '-'), bug),
                        bug == Bug.REPLY_BEFORE_COMMIT ? 1 : SEEDS_MAX,
                        List.of(CacheRun.LOST)))
                .toList();
    }
}
