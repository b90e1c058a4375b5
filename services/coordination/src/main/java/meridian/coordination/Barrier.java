package meridian.coordination;

import java.time.Duration;
import meridian.base.Bytes;

/**
 * A cyclic barrier: each party waits until all have arrived. Then the next round begins.
 *
 * <p>A party is a session. One whose session expires before its round is full is not counted. All users of a name must
 * give the same number of parties; a number that differs from the waiters' is refused.
 *
 * <p>A session passes once. When it retries after an unknown outcome, it keeps its position and gets the same result.
 * For the next round it needs a new session.
 */
public final class Barrier {
    private final QueuedResource resource;
    private final Keys keys;

    Barrier(QueuedResource resource, Bytes name) {
        this.resource = resource;
        this.keys = Keys.of(name);
    }

    /** Waits as long as the lease lives. */
    public Claim<BarrierResult> await(long lease, int parties) {
        return arrive(lease, parties, true);
    }

    /** Waits until the timeout. */
    public Claim<BarrierResult> await(long lease, int parties, Duration timeout) {
        return resource.within(timeout, await(lease, parties));
    }

    /** Does not wait: passes if all others have arrived. */
    public Claim<BarrierResult> tryPass(long lease, int parties) {
        return arrive(lease, parties, false);
    }

    private Claim<BarrierResult> arrive(long lease, int parties, boolean mayWait) {
        if (parties < 1) {
            throw new IllegalArgumentException("a barrier with " + parties + " parties is invalid: give at least 1");
        }
        return resource.arrive(keys, lease, parties, mayWait);
    }
}
