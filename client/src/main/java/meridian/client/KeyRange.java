package meridian.client;

import com.google.protobuf.ByteString;

/** A contiguous range of keys. */
public final class KeyRange {
    private static final ByteString FROM_HERE_ON = ByteString.copyFrom(new byte[1]);

    private final ByteString start;
    private final ByteString end;

    private KeyRange(ByteString start, ByteString end) {
        this.start = start;
        this.end = end;
    }

    /** Returns the range of a single key. */
    public static KeyRange key(Bytes key) {
        return new KeyRange(requireSome(key), ByteString.EMPTY);
    }

    /** Returns the range of a single key. */
    public static KeyRange key(String key) {
        return key(Bytes.utf8(key));
    }

    /** Returns the range of all keys with this prefix. */
    public static KeyRange prefix(Bytes prefix) {
        return prefix.isEmpty() ? all() : new KeyRange(prefix.wire(), behind(prefix.wire()));
    }

    /** Returns the range of all keys with this prefix. */
    public static KeyRange prefix(String prefix) {
        return prefix(Bytes.utf8(prefix));
    }

    /** Returns the range of all keys from the first, inclusive, to the last, exclusive. */
    public static KeyRange between(Bytes first, Bytes last) {
        if (requireSome(first).size() == 0 || first.compareTo(last) >= 0) {
            throw new IllegalArgumentException("no key lies from " + first + " to before " + last);
        }
        return new KeyRange(first.wire(), last.wire());
    }

    /** Returns the range of all keys. */
    public static KeyRange all() {
        return new KeyRange(FROM_HERE_ON, FROM_HERE_ON);
    }

    /** Returns the first key after all keys with the prefix; there is none for a prefix of only 0xFF bytes. */
    private static ByteString behind(ByteString prefix) {
        for (int last = prefix.size() - 1; last >= 0; last--) {
            if (prefix.byteAt(last) != (byte) 0xFF) {
                byte[] end = prefix.substring(0, last + 1).toByteArray();
                end[last]++;
                return ByteString.copyFrom(end);
            }
        }
        return FROM_HERE_ON;
    }

    private static ByteString requireSome(Bytes key) {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("a key is empty: it needs at least one byte");
        }
        return key.wire();
    }

    boolean contains(Bytes key) {
        return end.isEmpty()
                ? key.wire().equals(start)
                : key.compareTo(Bytes.of(start)) >= 0 && (end.equals(FROM_HERE_ON) || key.compareTo(Bytes.of(end)) < 0);
    }

    public ByteString start() {
        return start;
    }

    /** Returns the end of the range in protocol form: empty for a single key, a zero byte for no end. */
    public ByteString end() {
        return end;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof KeyRange range && start.equals(range.start) && end.equals(range.end);
    }

    @Override
    public int hashCode() {
        return 31 * start.hashCode() + end.hashCode();
    }

    @Override
    public String toString() {
        return end.isEmpty() ? Bytes.of(start).toString() : "[" + Bytes.of(start) + ", " + Bytes.of(end) + ")";
    }
}
