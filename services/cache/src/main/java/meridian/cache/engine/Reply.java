package meridian.cache.engine;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.List;
import meridian.cache.data.Keyspace;
import org.jspecify.annotations.Nullable;

/** RESP reply writer, for the client's protocol version. */
public final class Reply {
    /** Of replies that are written before any can be sent, unless commands may be longer than half of it. */
    public static final int BYTES_MAX = 32 << 20;

    private static final byte[] OK = bytes("+OK\r\n");
    private static final byte[] QUEUED = bytes("+QUEUED\r\n");
    private static final byte[] NOTHING = bytes("$-1\r\n");
    private static final byte[] NO_ARRAY = bytes("*-1\r\n");
    private static final byte[] NULL = bytes("_\r\n");
    private static final short END = '\r' << Byte.SIZE | '\n';
    private static final int TEN = 10;
    private static final int DIGITS_MAX = 19;

    private final ByteBuf out;
    private final boolean third;
    private boolean overflowed;

    /** Scratch space for a number with its prefix and line end. */
    private final byte[] digits = new byte[DIGITS_MAX + 3];

    /** @param third whether the client uses RESP3 */
    public Reply(ByteBuf out, boolean third) {
        this.out = out;
        this.third = third;
        digits[digits.length - 2] = '\r';
        digits[digits.length - 1] = '\n';
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    public boolean isResp3() {
        return third;
    }

    /** How much has been written, for {@link #cutBack}. */
    int length() {
        return out.writerIndex();
    }

    /** Whether the output since that length is not an error. */
    boolean isGoodSince(int length) {
        return out.writerIndex() == length || out.getByte(length) != '-';
    }

    void cutBack(int length) {
        out.writerIndex(length);
    }

    /** Whether output was dropped at the limit, which leaves the buffer invalid. */
    public boolean hasOverflowed() {
        return overflowed;
    }

    /** Whether no more elements fit. */
    public boolean isFull() {
        return out.writerIndex() > out.maxCapacity() - out.maxCapacity() / 8;
    }

    /** Replaces the output since that length with an error, if it has overflowed. */
    void refuseOverflow(int length) {
        if (overflowed) {
            overflowed = false;
            cutBack(length);
            error("ERR the command was run, but its reply is too large: request less at a time");
        }
    }

    /** Doubles the buffer. By default a large one grows in small steps, copying everything each time. */
    private boolean freeCapacity(int bytes) {
        long needed = (long) out.writerIndex() + bytes + 2L * digits.length;
        // The rest is for the numbers and brackets that may still come.
        overflowed |= needed > out.maxCapacity() - out.maxCapacity() / 8;
        if (!overflowed && needed > out.capacity()) {
            out.capacity(Math.clamp(2L * out.capacity(), (int) needed, out.maxCapacity()));
        }
        return !overflowed;
    }

    public byte[] written() {
        return ByteBufUtil.getBytes(out);
    }

    /** Replies that were written elsewhere. */
    public void copy(byte[] written) {
        if (freeCapacity(written.length)) {
            out.writeBytes(written);
        }
    }

    public void ok() {
        out.writeBytes(OK);
    }

    void queued() {
        out.writeBytes(QUEUED);
    }

    public void simple(String text) {
        out.writeByte('+');
        line(text);
    }

    /** @param text begins with a code in capitals */
    public void error(String text) {
        out.writeByte('-');
        line(text.replace('\r', ' ').replace('\n', ' '));
    }

    private void line(String text) {
        out.writeCharSequence(text, StandardCharsets.UTF_8);
        out.writeShort(END);
    }

    public void number(long value) {
        head(':', value);
    }

    public void truth(boolean value) {
        number(value ? 1 : 0);
    }

    public void bool(boolean value) {
        if (third) {
            out.writeByte('#');
            line(value ? "t" : "f");
        } else {
            truth(value);
        }
    }

    private void head(char kind, long value) {
        if (value < 0) {
            out.writeByte(kind);
            line(Long.toString(value));
            return;
        }
        int at = digits.length - 2;
        long left = value;
        do {
            digits[--at] = (byte) ('0' + left % TEN);
            left /= TEN;
        } while (left != 0);
        digits[--at] = (byte) kind;
        out.writeBytes(digits, at, digits.length - at);
    }

    public void bulk(byte[] text) {
        bulk(text, 0, text.length);
    }

    public void bulk(Keyspace.Text text) {
        bulk(text.array(), text.offset(), text.length());
    }

    private void bulk(byte[] array, int offset, int length) {
        if (freeCapacity(length)) {
            head('$', length);
            out.writeBytes(array, offset, length);
            out.writeShort(END);
        }
    }

    public void bulk(String text) {
        bulk(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes one entry of a map. */
    public void field(String name, String value) {
        bulk(name);
        bulk(value);
    }

    public void field(String name, long value) {
        bulk(name);
        number(value);
    }

    public void bulkOrNull(byte @Nullable [] text) {
        if (text == null) {
            nothing();
        } else {
            bulk(text);
        }
    }

    /** A verbatim string in RESP3. */
    public void verbatim(String text) {
        if (third) {
            byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
            head('=', utf8.length + 4L);
            out.writeCharSequence("txt:", StandardCharsets.US_ASCII);
            out.writeBytes(utf8);
            out.writeShort(END);
        } else {
            bulk(text);
        }
    }

    public void nothing() {
        out.writeBytes(third ? NULL : NOTHING);
    }

    public void noArray() {
        out.writeBytes(third ? NULL : NO_ARRAY);
    }

    public void real(double value) {
        if (third) {
            out.writeByte(',');
            line(Numbers.format(value));
        } else {
            bulk(Numbers.format(value));
        }
    }

    /** An array header. */
    public void array(int size) {
        head('*', size);
    }

    /** A map header, with the number of pairs. */
    public void map(int pairs) {
        head(third ? '%' : '*', third ? pairs : pairs * 2L);
    }

    public void set(int size) {
        head(third ? '~' : '*', size);
    }

    /** A push header. */
    public void push(int size) {
        head(third ? '>' : '*', size);
    }

    public void bulks(List<byte[]> texts) {
        array(texts.size());
        texts.forEach(this::bulk);
    }
}
