package meridian.store.rocks;

import meridian.store.KeyValue;

/**
 * One version of a key. Its value is omitted unless the entry being applied wrote it: values are stored in {@link
 * ColumnFamily#CHANGES}, by revision and sequence.
 *
 * @param sequence the index of the change within its revision
 * @param valueLength the length of the value, even if omitted
 */
public record Version(KeyValue keyValue, int sequence, int valueLength) {
    public static Version whole(KeyValue keyValue, int sequence) {
        return new Version(keyValue, sequence, keyValue.value().length());
    }

    boolean isWhole() {
        return keyValue.value().length() == valueLength;
    }

    public long revision() {
        return keyValue.modRevision();
    }

    /** The size of the key and its value. */
    public long bytes() {
        return keyValue.key().length() + (long) valueLength;
    }

    /** A version that was overwritten or deleted, and the revision at which it was. */
    public record Ended(Version version, long superseded) {
        public boolean isSeenAt(long revision) {
            return version.revision() <= revision && revision < superseded;
        }
    }
}
