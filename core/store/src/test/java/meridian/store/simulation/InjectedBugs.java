package meridian.store.simulation;

import java.time.Duration;
import java.util.function.UnaryOperator;
import meridian.base.Clock;
import meridian.base.Ticker;
import meridian.raft.Replicator;
import meridian.testkit.SimulatedGroup;

/**
 * Bugs injected around the store, for tests that must find them. The store itself is always the real one.
 *
 * @param group the bug in the log
 * @param replicator inserted between the store and the log
 * @param ownClock whether a node times leases by its wall clock
 */
record InjectedBugs(SimulatedGroup.InjectedBug group, UnaryOperator<Replicator> replicator, boolean ownClock) {
    static final InjectedBugs NONE = new InjectedBugs(SimulatedGroup.InjectedBug.NONE, UnaryOperator.identity(), false);
    static final InjectedBugs OWN_CLOCK =
            new InjectedBugs(SimulatedGroup.InjectedBug.NONE, UnaryOperator.identity(), true);

    static InjectedBugs of(SimulatedGroup.InjectedBug group) {
        return new InjectedBugs(group, UnaryOperator.identity(), false);
    }

    static InjectedBugs of(FaultyReplicator.Mistake mistake) {
        return new InjectedBugs(SimulatedGroup.InjectedBug.NONE, mistake, false);
    }

    /** A ticker that behaves like a wall clock: too fast, too slow, and backwards. */
    Ticker byOwnClock(Clock clock) {
        return () -> Duration.ofMillis(clock.unixMillis()).toNanos();
    }
}
