package meridian.testkit;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import meridian.base.NodeId;
import meridian.raft.Position;

/** Checks by periodic state hashes that replicas with the same applied entries have the same state. */
public final class StateHashes {
    /** Frequent enough to locate a divergence roughly, rare enough for a large state. */
    public static final int ENTRIES_PER_HASH = 1_000;

    private final int every;
    private final Map<Long, Reported> known = new HashMap<>();

    public StateHashes() {
        this(ENTRIES_PER_HASH);
    }

    /** @param every how many entries lie between two hashes */
    public StateHashes(int every) {
        this.every = every;
    }

    private record Reported(NodeId node, Object hash) {}

    /** Called after a node has applied an entry: throws if a hash is due and differs from another node's. */
    public void applied(NodeId node, Position position, Supplier<?> hash) {
        if (position.index() % every != 0) {
            return;
        }
        Reported reported = new Reported(node, hash.get());
        Reported first = known.putIfAbsent(position.index(), reported);
        if (first != null && !first.hash.equals(reported.hash)) {
            throw new AssertionError("replicas differ behind " + position + ": " + node + " has " + reported.hash
                    + " and " + first.node + " has " + first.hash);
        }
    }
}
