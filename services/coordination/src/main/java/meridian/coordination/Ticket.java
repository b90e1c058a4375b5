package meridian.coordination;

import java.util.Comparator;
import meridian.base.Bytes;
import meridian.store.Comparison;
import meridian.store.KeyValue;

/**
 * A position in a queue: a key and its create revision, ordered by arrival. Recipes never create two keys at one
 * revision, but such keys are still ordered.
 */
public record Ticket(long revision, Bytes key) implements Comparable<Ticket> {
    private static final Comparator<Ticket> ORDER =
            Comparator.comparingLong(Ticket::revision).thenComparing(Ticket::key);

    static Ticket of(KeyValue keyValue) {
        return new Ticket(keyValue.createRevision(), keyValue.key());
    }

    static Ticket of(Hold hold) {
        return new Ticket(hold.fence().revision(), hold.key());
    }

    Comparison isThere() {
        return TxnOps.wasCreatedAt(key, revision);
    }

    @Override
    public int compareTo(Ticket other) {
        return ORDER.compare(this, other);
    }
}
