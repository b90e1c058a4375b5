package meridian.raft;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import meridian.testkit.Canary;
import meridian.testkit.Scenario;

/** The scenario for read leases, and the injected bugs that it must detect. */
public final class ReadLeaseScenarios {
    public static final Scenario READ_LEASES = scenario("read-leases", Bug.NONE);
    private static final int SEEDS_MAX = 30;

    private ReadLeaseScenarios() {}

    /** Bugs injected around the real code. */
    enum Bug {
        NONE,
        /** Clock rates differ by 20 %, twice of what leases allow. */
        EXCESSIVE_DRIFT,
        /** A voter does not withhold its vote. */
        EARLY_VOTE,
        /** A candidate does not wait for its own promise. */
        EARLY_CANDIDATE,
        /** A voter that restarts does not know that it may have promised. */
        FORGOTTEN_PROMISE,
        /** The leader counts from the last response. */
        LATE_START
    }

    private static Scenario scenario(String name, Bug bug) {
        return new Scenario(name, (seed, _) -> new ReadLeaseRun(seed, bug));
    }

    public static List<Canary> canaries() {
        return Arrays.stream(Bug.values())
                .filter(bug -> bug != Bug.NONE)
                .map(bug -> scenario(
                        "read-leases-" + bug.name().toLowerCase(Locale.ROOT).replace('_', '-'), bug))
                .map(scenario -> new Canary(scenario, SEEDS_MAX, List.of("stale read")))
                .toList();
    }
}
