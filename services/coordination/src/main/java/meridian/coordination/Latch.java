package meridian.coordination;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Outcome;
import meridian.store.KeyValue;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.StoreError;

/**
 * A countdown latch: clients count it down and wait for 0, after which it may be set again. It is stored as decimal
 * digits under one key, which does not exist while the count is 0.
 */
public final class Latch {
    private final QueuedResource resource;
    private final SharedValues sharedValues;
    private final Bytes key;

    Latch(QueuedResource resource, SharedValues sharedValues, Bytes name) {
        this.resource = resource;
        this.sharedValues = sharedValues;
        this.key = Keys.of(name).latch();
    }

    /** Sets the count if it is 0; returns whether it did. */
    public CompletableFuture<Reply<Boolean>> set(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("a latch with the count " + count + " is open: give at least 1");
        }
        Optional<Bytes> digits = digits(count);
        return sharedValues
                .change(key, before -> Outcome.applied(before.isPresent() ? before : digits))
                .thenApply(outcome -> outcome.map(changed -> changed.before().isEmpty()));
    }

    /** Counts down by one, unless the count is 0; returns the new count. */
    public CompletableFuture<Reply<Integer>> countDown() {
        return sharedValues
                .change(key, before -> Outcome.applied(digits(count(before) - 1)))
                .thenApply(outcome -> outcome.map(changed -> count(changed.after())));
    }

    /** Linearizable. */
    public CompletableFuture<Reply<Integer>> get() {
        return sharedValues.get(key).thenApply(outcome -> outcome.map(Latch::count));
    }

    private static int count(Optional<Bytes> digits) {
        return digits.map(it -> Math.clamp(TxnOps.number(it, 0), 0, Integer.MAX_VALUE))
                .orElse(0);
    }

    private static Optional<Bytes> digits(int count) {
        return count <= 0 ? Optional.empty() : Optional.of(Bytes.utf8(Integer.toString(count)));
    }

    /** Waits until the count is 0. Returns true, or false if it was canceled first. */
    public Claim<Boolean> await() {
        Claim<Boolean> claim = Claim.lookingOn();
        if (resource.admit(claim)) {
            TxnOps.read(resource.store(), KeyRange.single(key)).thenAccept(outcome -> {
                if (outcome instanceof Reply.Done<Result.Read>(Result.Read read, Reply.Header header)
                        && !read.keyValues().isEmpty()) {
                    new Watching(claim, header.revision()).begin();
                } else {
                    claim.end(outcome.map(_ -> true));
                }
            });
        }
        return claim;
    }

    /** Waits until the timeout. */
    public Claim<Boolean> await(Duration timeout) {
        return resource.within(timeout, await());
    }

    /** All waiters on this node share one cached count, which one watch keeps up to date. */
    private final class Watching implements LeaderObserver {
        private final Claim<Boolean> claim;
        private final long stoodAt;
        private final Observation observation;

        /** @param stoodAt a revision at which the count was not 0; earlier cached states are ignored */
        Watching(Claim<Boolean> claim, long stoodAt) {
            this.claim = claim;
            this.stoodAt = stoodAt;
            this.observation = new Observation(resource.queues(), new Keys(key), this);
        }

        void begin() {
            claim.outcome().whenComplete((_, _) -> observation.close());
            if (claim.waits(() -> end(false))) {
                observation.begin();
            } else {
                end(false);
            }
        }

        @Override
        public void leads(Optional<KeyValue> count, long revision) {
            if (revision > stoodAt && count.isEmpty()) {
                claim.end(true, new Reply.Header(revision, 0));
            }
        }

        @Override
        public void refused(StoreError error) {
            claim.end(new Reply.Refused<>(error));
        }

        private void end(boolean open) {
            claim.end(open, new Reply.Header(stoodAt, 0));
        }
    }
}
