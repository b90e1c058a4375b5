package meridian.client;

/**
 * A key-value pair with its metadata.
 *
 * @param createRevision the revision of its latest creation
 * @param modRevision the revision of its last change
 * @param version the number of writes since its creation, from 1
 * @param lease the ID of its lease, 0 for none
 */
public record KeyValue(Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {
    static KeyValue of(io.etcd.jetcd.api.KeyValue wire) {
        return new KeyValue(
                Bytes.of(wire.getKey()),
                Bytes.of(wire.getValue()),
                wire.getCreateRevision(),
                wire.getModRevision(),
                wire.getVersion(),
                wire.getLease());
    }
}
