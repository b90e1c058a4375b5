package meridian.client;

import meridian.client.internal.Outbox;

/** An operation of a {@link Transaction}. */
public sealed interface Operation {
    /**
     * Writes a key.
     *
     * @param lease the ID of the key's lease, 0 for none
     */
    record Put(Bytes key, Bytes value, long lease) implements Operation {}

    /** Deletes keys. */
    record Delete(KeyRange range) implements Operation {}

    /** Reads keys, in their order. */
    record Get(KeyRange range, ReadOptions options) implements Operation {}

    /** Writes a key. */
    static Operation put(Bytes key, Bytes value) {
        return new Put(key, value, 0);
    }

    /** Writes a key. */
    static Operation put(String key, String value) {
        return put(Bytes.utf8(key), Bytes.utf8(value));
    }

    /** Writes a key attached to the lease. */
    static Operation put(Bytes key, Bytes value, Lease lease) {
        return new Put(key, value, lease.id());
    }

    /**
     * Sends a message to a topic of the cluster's Kafka: once if the transaction commits, and never otherwise. It
     * arrives shortly after.
     */
    static Operation send(String topic, Bytes key, Bytes value) {
        return new Put(Bytes.of(Outbox.key(topic, key.wire())), value, 0);
    }

    /** Sends a message to a topic of the cluster's Kafka: once if the transaction commits, and never otherwise. */
    static Operation send(String topic, String key, String value) {
        return send(topic, Bytes.utf8(key), Bytes.utf8(value));
    }

    /** Deletes a key. */
    static Operation delete(String key) {
        return delete(KeyRange.key(key));
    }

    /** Deletes keys. */
    static Operation delete(KeyRange range) {
        return new Delete(range);
    }

    /** Reads a key. */
    static Operation get(String key) {
        return get(KeyRange.key(key));
    }

    /** Reads keys. */
    static Operation get(KeyRange range) {
        return new Get(range, ReadOptions.DEFAULT);
    }
}
