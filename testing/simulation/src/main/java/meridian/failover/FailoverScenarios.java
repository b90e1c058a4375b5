package meridian.failover;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import meridian.testkit.Canary;
import meridian.testkit.Scenario;

/** The scenario for PostgreSQL's failover, and the injected bugs that it must detect. */
public final class FailoverScenarios {
    public static final Scenario POSTGRES = scenario("postgres", Bug.NONE);

    private static final int SEEDS_MAX = 500;

    private FailoverScenarios() {}

    /** Bugs injected around the real code. */
    enum Bug {
        NONE,
        /** A standby reports its position, but stays connected to the old primary. */
        NO_FENCE,
        /** The first standby that reports is promoted. */
        NO_INTERSECTION,
        ASYNC_COMMIT,
        /** A new quorum is recorded at once. */
        NO_COVERING_QUORUM,
        /** A node that lost its disk answers for its former replica. */
        EMPTY_DISK_VOTES,
        /** A diverged replica follows as it is. */
        NO_REWIND,
        /** An election does not wait for the other voters after a restart. */
        TRUSTS_RESTARTED,
        /** A replica that has restarted since its election is promoted. */
        NO_RESIGN
    }

    private static Scenario scenario(String name, Bug bug) {
        return new Scenario(name, (seed, _) -> new FailoverRun(seed, bug));
    }

    public static List<Canary> canaries() {
        return Stream.of(Bug.values())
                .skip(1)
                .map(bug -> new Canary(
                        scenario(
                                "postgres-"
                                        + bug.name().toLowerCase(Locale.ROOT).replace('_', '-'),
                                bug),
                        SEEDS_MAX,
                        List.of(bug == Bug.NO_RESIGN ? "two promotions" : "lacks the acknowledged commit")))
                .toList();
    }
}
