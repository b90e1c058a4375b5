package meridian.detection;

import java.util.List;
import meridian.testkit.Canary;
import meridian.testkit.Scenario;

/** The scenario for failure detection, and the injected bugs that it must detect. */
public final class DetectionScenarios {
    public static final Scenario DETECTION = scenario("detection", Bug.NONE);

    private static final int SEEDS_MAX = 10;

    private DetectionScenarios() {}

    /** Bugs injected around the real code. */
    enum Bug {
        NONE,
        /** Other nodes confirm a failed probe without probing. */
        BLIND_CONFIRMATION,
        /** One observer's suspicion makes a node dead. */
        NO_MAJORITY,
        /** A check stays with a node that has failed. */
        NO_TAKEOVER
    }

    private static Scenario scenario(String name, Bug bug) {
        return new Scenario(name, (seed, _) -> new DetectionRun(seed, bug));
    }

    public static List<Canary> canaries() {
        return List.of(
                new Canary(
                        scenario("detection-blind-confirmation", Bug.BLIND_CONFIRMATION),
                        SEEDS_MAX,
                        List.of("healthy instance")),
                new Canary(scenario("detection-no-majority", Bug.NO_MAJORITY), SEEDS_MAX, List.of("healthy node")),
                new Canary(scenario("detection-no-takeover", Bug.NO_TAKEOVER), SEEDS_MAX, List.of("dead instance")));
    }
}
