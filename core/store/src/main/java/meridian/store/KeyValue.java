package meridian.store;

import meridian.base.Bytes;

/**
 * A key-value pair at one revision.
 *
 * @param createRevision the revision that created the key, after its last deletion
 * @param modRevision the revision that wrote this value
 * @param version the number of writes since creation, from 1
 * @param lease the attached lease, or 0
 */
public record KeyValue(Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {
    /** Stands for a key that does not exist. */
    public static final KeyValue ABSENT = new KeyValue(Bytes.EMPTY, Bytes.EMPTY, 0, 0, 0, 0);
}
