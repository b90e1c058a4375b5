package meridian.client;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import java.util.Objects;

/** An immutable byte string for names, keys and values. Ordered bytewise, like the store's keys. */
public final class Bytes implements Comparable<Bytes> {
    private static final Bytes EMPTY = new Bytes(ByteString.EMPTY);

    private final ByteString wire;

    private Bytes(ByteString wire) {
        this.wire = wire;
    }

    /** Returns a copy of the array. */
    public static Bytes of(byte... bytes) {
        return new Bytes(ByteString.copyFrom(bytes));
    }

    /** Returns the text in UTF-8. */
    public static Bytes utf8(String text) {
        return new Bytes(ByteString.copyFromUtf8(text));
    }

    /** Returns the empty byte string. */
    public static Bytes empty() {
        return EMPTY;
    }

    public static Bytes of(ByteString wire) {
        return new Bytes(wire);
    }

    public ByteString wire() {
        return wire;
    }

    /** Returns the number of bytes. */
    public int length() {
        return wire.size();
    }

    /** Returns whether the length is 0. */
    public boolean isEmpty() {
        return wire.isEmpty();
    }

    /** Returns whether these bytes start with the prefix. */
    public boolean startsWith(Bytes prefix) {
        return wire.startsWith(prefix.wire);
    }

    /** Returns a copy of the bytes. */
    public byte[] toByteArray() {
        return wire.toByteArray();
    }

    /** Decodes the bytes as UTF-8. Invalid sequences become U+FFFD. */
    public String utf8() {
        return wire.toStringUtf8();
    }

    @Override
    public int compareTo(Bytes other) {
        return Objects.compare(wire, other.wire, ByteString.unsignedLexicographicalComparator());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes bytes && wire.equals(bytes.wire);
    }

    @Override
    public int hashCode() {
        return wire.hashCode();
    }

    /** Returns the text if the bytes are valid UTF-8, and otherwise their hexadecimal form. */
    @Override
    public String toString() {
        return wire.isValidUtf8() ? wire.toStringUtf8() : HexFormat.of().formatHex(wire.toByteArray());
    }
}
