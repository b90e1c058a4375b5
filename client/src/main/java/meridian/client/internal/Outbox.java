package meridian.client.internal;

import com.google.protobuf.ByteString;
import meridian.client.Machine;

/** The transactional outbox: the store key of a message until it is sent. */
public final class Outbox {
    private static final String PREFIX = "meridian/kafka/outbox/";

    private Outbox() {}

    /** Ends with the message's own key, after a unique ID. */
    public static ByteString key(String topic, ByteString key) {
        return ByteString.copyFromUtf8(PREFIX + topic + "/" + Long.toHexString(Machine.random()) + "/")
                .concat(key);
    }
}
