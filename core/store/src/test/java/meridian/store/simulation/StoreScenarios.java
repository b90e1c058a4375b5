package meridian.store.simulation;

import java.util.List;
import meridian.testkit.Canary;
import meridian.testkit.Scenario;
import meridian.testkit.SimulatedGroup;

/** Fault scenarios for three nodes with the whole store, and the bugs that they must find. */
public final class StoreScenarios {
    /** Clients that use every operation; every change must be explained. */
    public static final Scenario STORE = store("store", InjectedBugs.NONE);

    /** Transactions over several keys, judged by what their clients saw alone. */
    public static final Scenario TRANSACTIONS = transactions("transactions", InjectedBugs.NONE);

    private static final int SEEDS_MAX = 10;

    private StoreScenarios() {}

    private static Scenario store(String name, InjectedBugs flaws) {
        return new Scenario(name, (seed, folder) -> new StoreRun(seed, folder, flaws));
    }

    private static Scenario transactions(String name, InjectedBugs flaws) {
        return new Scenario(name, (seed, folder) -> new TransactionRun(seed, folder, flaws));
    }

    /** The bugs that the store's own checks must find. */
    public static List<Canary> storeCanaries() {
        return List.of(
                canary(
                        store(
                                "store-acknowledge-before-fsync",
                                InjectedBugs.of(SimulatedGroup.InjectedBug.ACKNOWLEDGE_BEFORE_FSYNC)),
                        "replicas differ",
                        "acknowledged and not there",
                        "which was never written",
                        "which was never committed"),
                canary(
                        store(
                                "store-snapshot-without-the-last-batch",
                                InjectedBugs.of(SimulatedGroup.InjectedBug.SNAPSHOT_WITHOUT_THE_LAST_BATCH)),
                        "replicas differ"),
                canary(
                        store(
                                "store-retry-with-a-new-number",
                                InjectedBugs.of(FaultyReplicator.Mistake.RETRY_WITH_A_NEW_NUMBER)),
                        "done twice"),
                canary(
                        store(
                                "store-read-without-confirming-the-leader",
                                InjectedBugs.of(FaultyReplicator.Mistake.READ_WITHOUT_CONFIRMING_THE_LEADER)),
                        "had been reached before this began"),
                canary(
                        store("store-expire-by-own-clock", InjectedBugs.OWN_CLOCK),
                        "ended at",
                        "the end of all leases did not happen"));
    }

    /** The bugs that transaction clients must find. */
    public static List<Canary> transactionCanaries() {
        return List.of(canary(
                transactions(
                        "transactions-read-without-confirming-the-leader",
                        InjectedBugs.of(FaultyReplicator.Mistake.READ_WITHOUT_CONFIRMING_THE_LEADER)),
                "not strictly serializable"));
    }

    private static Canary canary(Scenario scenario, String... symptoms) {
        return new Canary(scenario, SEEDS_MAX, List.of(symptoms));
    }
}
