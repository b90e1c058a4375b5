package meridian.spaces;

import java.util.List;
import meridian.testkit.Canary;
import meridian.testkit.Scenario;

/**
 * Scenarios with several groups on five nodes in three failing regions, and the injected bugs that they must detect.
 * They are not among their module's tests, since they need the store's tests, which a build without tests lacks.
 */
public final class SpacesScenarios {
    public static final Scenario REGIONS = scenario("regions", Mistake.NONE);

    private static final int SEEDS_MAX = 10;

    private SpacesScenarios() {}

    /** Bugs injected around the real code. */
    enum Mistake {
        NONE,
        /** The name of a deleted space is free at once, even if nodes still serve it. */
        NAME_FREE_AT_ONCE,
        /** A linearizable read is answered by the node's own replica. */
        READ_FROM_OWN_REPLICA,
        /** So is a bounded-staleness read, however stale that replica is. */
        AGE_ONLY_CLAIMED
    }

    private static Scenario scenario(String name, Mistake mistake) {
        return new Scenario(name, (seed, folder) -> new RegionsRun(seed, folder, mistake));
    }

    public static List<Canary> canaries() {
        return List.of(
                canary("regions-name-free-at-once", Mistake.NAME_FREE_AT_ONCE, "served by two groups"),
                canary("regions-read-from-own-replica", Mistake.READ_FROM_OWN_REPLICA, "not linearizable"),
                canary("regions-age-only-claimed", Mistake.AGE_ONLY_CLAIMED, "lacks revision"));
    }

    private static Canary canary(String name, Mistake mistake, String symptom) {
        return new Canary(scenario(name, mistake), SEEDS_MAX, List.of(symptom));
    }
}
