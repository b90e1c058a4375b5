package meridian.client;

/** A change of a key. */
public sealed interface Change {
    /** Returns the key. */
    Bytes key();

    /** Returns the revision of the change. */
    long revision();

    /** The key was written. */
    record Put(KeyValue entry) implements Change {
        @Override
        public Bytes key() {
            return entry.key();
        }

        @Override
        public long revision() {
            return entry.modRevision();
        }
    }

    /** The key was deleted, explicitly or with its lease. */
    record Delete(Bytes key, long revision) implements Change {}
}
