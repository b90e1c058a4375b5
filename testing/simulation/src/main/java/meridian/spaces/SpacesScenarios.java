package meridian.spaces;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import meridian.testkit.Canary;
import meridian.testkit.ListAppend;
import meridian.testkit.Scenario;

/**
 * Scenarios with several groups on five nodes in three failing regions, and the injected bugs that they must detect.
 * They are not among their module's tests, since they need the store's tests, which a build without tests lacks.
 */
public final class SpacesScenarios {
    public static final Scenario REGIONS = scenario("regions", Mistake.NONE);

    public static final Scenario SHARDS =
            new Scenario("shards", (seed, folder) -> new ShardsRun(seed, folder, log -> log));

    private static final int SEEDS_MAX = 10;
    private static final int SHARD_SEEDS_MAX = 30;
    private static final List<String> SHARD_SYMPTOMS = Stream.concat(
                    Stream.of(
                            "the history",
                            "in the bank",
                            "the accounts are",
                            "a snapshot lacks",
                            "a watch",
                            "no progress",
                            "FutureRevision"),
                    Stream.of(ListAppend.Anomaly.values()).map(Enum::name))
            .toList();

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

    public static List<Canary> shardCanaries() {
        return Stream.of(WrongRule.values())
                .map(rule -> new Scenario(
                        "shards-" + rule.name().toLowerCase(Locale.ROOT).replace('_', '-'),
                        (seed, folder) -> new ShardsRun(seed, folder, rule)))
                .map(scenario -> new Canary(scenario, SHARD_SEEDS_MAX, SHARD_SYMPTOMS))
                .toList();
    }

    private static Canary canary(String name, Mistake mistake, String symptom) {
        return new Canary(scenario(name, mistake), SEEDS_MAX, List.of(symptom));
    }
}
