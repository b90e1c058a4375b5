package meridian.spaces;

import java.util.List;
import meridian.testkit.Canary;
import meridian.testkit.Scenario;

/** Several groups on five nodes in three regions that fail, and the mistakes that must be found there. They are not among
 * the tests of their room, since they need those of the store, which a build without tests does not have. */
public final class SpacesScenarios {
    public static final Scenario REGIONS = scenario("regions", Mistake.NONE);

    private static final int SEEDS_MAX = 10;

    private SpacesScenarios() {}

    /** Built around the real code. */
    enum Mistake {
        NONE,
        /** The name of a deleted space is free at once, whoever may still serve it. */
        NAME_FREE_AT_ONCE,
        /** A linearizable read is answered by the node's own replica. */
        READ_FROM_OWN_REPLICA,
        /** So is one of bounded age, however old that replica is. */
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
