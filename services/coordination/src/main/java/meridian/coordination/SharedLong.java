package meridian.coordination;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongUnaryOperator;
import meridian.base.Bytes;
import meridian.base.Outcome;
import meridian.base.Outcome.Refusal;
import meridian.store.Reply;

/** A distributed atomic long, stored as decimal digits under one key. Initially 0. */
public final class SharedLong {
    private final SharedValues sharedValues;
    private final Bytes key;

    SharedLong(SharedValues sharedValues, Bytes key) {
        this.sharedValues = sharedValues;
        this.key = key;
    }

    /** The number before a change and after it, which are the same if nothing was changed. */
    public record Change(long before, long after) {}

    /** Linearizable. Not applied if there is no leader, or the key holds no number. */
    public CompletableFuture<Reply<Long>> get() {
        return sharedValues.get(key).thenApply(reply -> switch (reply) {
            case Reply.Done<Optional<Bytes>>(Optional<Bytes> value, Reply.Header header) ->
                Reply.of(number(value), header);
            case Reply<Optional<Bytes>> failed -> failed.failure();
        });
    }

    public CompletableFuture<Reply<Change>> set(long update) {
        return update(_ -> update);
    }

    /** Wraps around like Java's addition. */
    public CompletableFuture<Reply<Change>> add(long delta) {
        return update(before -> before + delta);
    }

    /** Sets the number if it is the expected one. */
    public CompletableFuture<Reply<Change>> compareAndSet(long expected, long update) {
        return update(before -> before == expected ? update : before);
    }

    /** @param change may be called several times, and must have no side effects */
    public CompletableFuture<Reply<Change>> update(LongUnaryOperator change) {
        return sharedValues
                .change(
                        key,
                        before -> number(before).map(number -> {
                            long after = change.applyAsLong(number);
                            // An absent 0 stays absent: a no-op writes nothing.
                            return after == number ? before : Optional.of(Bytes.utf8(Long.toString(after)));
                        }))
                .thenApply(
                        outcome -> outcome.map(changed -> new Change(known(changed.before()), known(changed.after()))));
    }

    private Outcome<Long> number(Optional<Bytes> value) {
        try {
            return Outcome.applied(value.map(Bytes::toUtf8).map(Long::parseLong).orElse(0L));
        } catch (NumberFormatException _) {
            String text = value.map(Bytes::toUtf8).orElse("");
            return Outcome.notApplied(Refusal.INVALID, key + " holds no number but '" + text + "': use another name");
        }
    }

    /** A changed value is known to be a number. */
    private static long known(Optional<Bytes> value) {
        return value.map(it -> TxnOps.number(it, 0)).orElse(0L);
    }
}
