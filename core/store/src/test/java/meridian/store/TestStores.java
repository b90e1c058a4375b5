package meridian.store;

import meridian.access.AccessConfig;
import meridian.base.Clock;
import meridian.base.Randomness;
import meridian.base.Ticker;
import meridian.raft.Replicator;
import meridian.store.state.StoreMachine;

/** Starts stores on simulated threads, which the public API does not offer. */
public final class TestStores {
    private TestStores() {}

    public static ReplicatedStore start(
            StoreMachine machine,
            Replicator replicator,
            StoreConfig config,
            AccessConfig access,
            Clock clock,
            Ticker ticker,
            Randomness randomness,
            Threads threads) {
        ReplicatedStore store =
                new ReplicatedStore(machine, replicator, config, access, clock, ticker, randomness, threads);
        store.start();
        return store;
    }
}
