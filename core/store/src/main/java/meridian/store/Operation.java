package meridian.store;

import meridian.base.Bytes;
import meridian.base.KeyRange;

/** One step of a transaction. */
public sealed interface Operation {
    /**
     * @param keepValue keep the key's current value; refused if there is none
     * @param keepLease keep the key's current lease; refused if the key does not exist
     */
    record Put(Bytes key, Bytes value, long lease, boolean withPrevious, boolean keepValue, boolean keepLease)
            implements Operation {
        public static Put of(Bytes key, Bytes value) {
            return new Put(key, value, 0, false, false, false);
        }
    }

    record Delete(KeyRange range, boolean withPrevious) implements Operation {}

    /** Reads the state as the steps before it left it, or an older revision. */
    record Read(RangeQuery query) implements Operation {}

    record Nested(Transaction transaction) implements Operation {}
}
