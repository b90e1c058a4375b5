package meridian.coordination;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import meridian.base.Bytes;
import meridian.store.Reply;
import meridian.testkit.History;

/** The results that the users of a simulation received. */
final class RecipeNotes {
    final List<Reported> locks = new ArrayList<>();
    final List<Reported> permits = new ArrayList<>();
    final List<Pass> passes = new ArrayList<>();
    /** Users whose session was reported as ended, but who could still write with it. */
    final List<String> wronged = new ArrayList<>();

    final Set<Bytes> leavers = new HashSet<>();
    final History<NumberModel.Ask, SharedLong.Change> numbers = new History<>();
    final History<LatchModel.Ask, Integer> latches = new History<>();
    final List<Had> had = new ArrayList<>();

    /** A kind of success. */
    enum Kind {
        ALONE,
        SHARED,
        DOWNGRADED,
        PERMITS,
        BARRIER,
        LATCH,
        NUMBER
    }

    /** A user's success. */
    record Had(SimulatedUser who, Kind kind) {}

    /**
     * A reported grant.
     *
     * @param fence the create revision of its key
     * @param permits how many it has; 0 for a lock
     * @param header the revision of the state in which it was seen to hold
     */
    record Reported(Bytes key, long fence, boolean shared, int permits, long header) {
        static Reported of(Hold hold, Reply.Header header) {
            return new Reported(hold.key(), hold.fence().revision(), hold.shared(), hold.permits(), header.revision());
        }
    }

    /** A party's reported pass, with its arrival index. */
    record Pass(Bytes key, int arrival) {}
}
