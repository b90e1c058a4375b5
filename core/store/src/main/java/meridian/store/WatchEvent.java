package meridian.store;

import java.util.Collection;
import java.util.Optional;

/**
 * One change of one key.
 *
 * @param keyValue the key after the change; for a deletion only key and modification revision are valid
 */
public record WatchEvent(Kind kind, KeyValue keyValue, Optional<KeyValue> previous) {
    public static final int OVERHEAD_BYTES = 64;
    /** The event type. */
    public enum Kind {
        PUT,
        DELETE
    }

    public long revision() {
        return keyValue.modRevision();
    }

    /** Returns the size of its keys and values, with an allowance for the other fields. */
    public long bytes() {
        return OVERHEAD_BYTES
                + bytes(keyValue)
                + previous.map(WatchEvent::bytes).orElse(0L);
    }

    public static long bytes(Collection<WatchEvent> events) {
        long sum = 0;
        for (WatchEvent event : events) {
            sum += event.bytes();
        }
        return sum;
    }

    private static long bytes(KeyValue pair) {
        return (long) pair.key().length() + pair.value().length();
    }
}
