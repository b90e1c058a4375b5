package meridian.paxos;

import java.util.LinkedHashMap;
import java.util.Optional;
import meridian.base.Bytes;

/** The ballots that this proposer was promised with its last writes. The oldest are evicted. */
final class Promises {
    private static final int OVERHEAD_BYTES = 300;
    private static final int BALLOT_BYTES = 44;

    private final LinkedHashMap<Bytes, Promise> byKey = new LinkedHashMap<>();
    private long bytesLeft;

    /** @param streak how many writes in a row needed no prepare */
    record Promise(Ballot ballot, RegisterState state, long nanos, int streak) {}

    Promises(long bytesMax) {
        this.bytesLeft = bytesMax;
    }

    /** Removes it: a ballot must never carry two states. */
    Optional<Promise> take(Bytes key) {
        Optional<Promise> found = Optional.ofNullable(byKey.remove(key));
        found.ifPresent(promise -> bytesLeft += bytes(key, promise));
        return found;
    }

    void keep(Bytes key, Promise promise) {
        byKey.put(key, promise);
        bytesLeft -= bytes(key, promise);
        while (bytesLeft < 0) {
            take(byKey.firstEntry().getKey());
        }
    }

    private static int bytes(Bytes key, Promise promise) {
        return OVERHEAD_BYTES
                + key.length()
                + promise.state.content().value().length()
                + BALLOT_BYTES * promise.state.writes().size();
    }
}
