package meridian.coordination;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.KeyRange;

/**
 * The keys under one name. Session keys start with a hexadecimal digit or a sign, so the metadata keys can never be
 * mistaken for them.
 *
 * @param prefix their common prefix
 */
record Keys(Bytes prefix) {
    private static final int RADIX = 16;

    static Keys of(Bytes name) {
        return new Keys(append(name, "/"));
    }

    /** The name that a session's key belongs to; empty if it is not a recipe key. */
    static Optional<Bytes> nameOf(Bytes key, long lease) {
        int slash = key.length() - 1;
        while (slash > 0 && key.at(slash) != '/') {
            slash--;
        }
        Bytes name = Bytes.wrap(Arrays.copyOf(key.array(), Math.max(0, slash)));
        Keys keys = of(name);
        boolean isOwn = key.equals(keys.of(lease)) || key.startsWith(append(keys.of(lease), "-"));
        return isOwn && !name.isEmpty() ? Optional.of(name) : Optional.empty();
    }

    /** A session's only key here, formatted as by etcd's clients, which also print a sign. */
    Bytes of(long lease) {
        return append(prefix, Long.toString(lease, RADIX));
    }

    /** One of several keys of a session. */
    Bytes of(long lease, long number) {
        return append(prefix, Long.toString(lease, RADIX) + "-" + Long.toUnsignedString(number, RADIX));
    }

    /** Holds a semaphore's number of permits. */
    Bytes permits() {
        return append(prefix, "permits");
    }

    /** Holds a barrier's completed rounds. */
    Bytes round() {
        return append(prefix, "round");
    }

    /** Holds a latch's count. */
    Bytes latch() {
        return append(prefix, "latch");
    }

    KeyRange all() {
        return KeyRange.prefix(prefix);
    }

    /** Only the keys of sessions. */
    KeyRange ofSessions() {
        return new KeyRange(prefix, append(prefix, "g"));
    }

    private static Bytes append(Bytes start, String end) {
        byte[] tail = end.getBytes(StandardCharsets.US_ASCII);
        byte[] whole = Arrays.copyOf(start.array(), start.length() + tail.length);
        System.arraycopy(tail, 0, whole, start.length(), tail.length);
        return Bytes.wrap(whole);
    }
}
