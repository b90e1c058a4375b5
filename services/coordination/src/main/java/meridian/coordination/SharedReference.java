package meridian.coordination;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.base.Outcome;
import meridian.store.Reply;

/** A distributed atomic reference under one key. Absence is an ordinary value, and the initial one. */
public final class SharedReference {
    private final SharedValues sharedValues;
    private final Bytes key;

    SharedReference(SharedValues sharedValues, Bytes key) {
        this.sharedValues = sharedValues;
        this.key = key;
    }

    /** The value before a change and after it, which are the same if nothing was changed. */
    public record Change(Optional<Bytes> before, Optional<Bytes> after) {}

    /** Linearizable. */
    public CompletableFuture<Reply<Optional<Bytes>>> get() {
        return sharedValues.get(key);
    }

    public CompletableFuture<Reply<Change>> set(Optional<Bytes> update) {
        return sharedValues.change(key, _ -> Outcome.applied(update));
    }

    /** Sets the value if it is the expected one. */
    public CompletableFuture<Reply<Change>> compareAndSet(Optional<Bytes> expected, Optional<Bytes> update) {
        return sharedValues.change(key, before -> Outcome.applied(before.equals(expected) ? update : before));
    }
}
