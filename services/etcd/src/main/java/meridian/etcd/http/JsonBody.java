package meridian.etcd.http;

import io.netty.buffer.ByteBuf;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/** Incrementally splits a body into its consecutive JSON values. */
final class JsonBody {
    /** Only these bytes delimit values, and there may be megabytes of others. */
    private static final boolean[] SIGNS = new boolean[256];

    static {
        for (char sign : "\"\\{}[], \t\r\n".toCharArray()) {
            SIGNS[sign] = true;
        }
    }

    /** A parsed member takes a hundred times its text. This allows six for each operation of the largest default transaction. */
    private static final int MEMBERS_MAX = 60_000;

    private final int valueBytesMax;
    private final ByteArrayOutputStream value = new ByteArrayOutputStream();
    private int members;
    private int depth;
    private boolean quoted;
    private boolean escaped;

    JsonBody(int valueBytesMax) {
        this.valueBytesMax = valueBytesMax;
    }

    /** The values that are now complete. Throws {@link TooLarge}. */
    List<byte[]> take(ByteBuf bytes) {
        byte[] part = new byte[bytes.readableBytes()];
        bytes.readBytes(part);
        List<byte[]> whole = new ArrayList<>();
        int taken = 0;
        for (int i = 0; i < part.length; i++) {
            if (!escaped && !SIGNS[part[i] & 0xFF]) {
                continue;
            }
            if (depth == 0 && !quoted && isSpace(part[i])) {
                add(part, taken, i);
                finish(whole);
                taken = i + 1;
            } else if (closes(part[i])) {
                add(part, taken, i + 1);
                finish(whole);
                taken = i + 1;
            }
        }
        add(part, taken, part.length);
        return whole;
    }

    /** The rest: empty, or a value without braces. Throws {@link BadJson} in the middle of one. */
    List<byte[]> end() {
        if (depth > 0 || quoted) {
            throw new BadJson("unexpected EOF");
        }
        List<byte[]> rest = new ArrayList<>();
        finish(rest);
        return rest;
    }

    /** Of the value that is not complete yet. */
    int pendingBytes() {
        return value.size();
    }

    private void add(byte[] part, int begin, int end) {
        if (value.size() + end - begin > valueBytesMax) {
            throw new TooLarge(
                    "grpc: received message larger than max (a JSON value of more than " + valueBytesMax + " bytes)");
        }
        value.write(part, begin, end - begin);
    }

    /**
     * Tracks quotes and braces.
     *
     * @return whether a value with braces has ended here
     */
    private boolean closes(byte next) {
        if (quoted) {
            boolean endsQuote = next == '"' && !escaped;
            escaped = next == '\\' && !escaped;
            quoted = !endsQuote;
            return false;
        }
        if (next == ',' || next == '{' || next == '[') {
            members++;
        }
        switch (next) {
            case '"' -> quoted = true;
            case '{', '[' -> depth++;
            case '}', ']' -> depth--;
            default -> {
                return false;
            }
        }
        // An extra closing brace also ends the current value, which is then invalid JSON.
        boolean ended = next != '"' && depth <= 0;
        depth = Math.max(0, depth);
        return ended;
    }

    private void finish(List<byte[]> whole) {
        if (members > MEMBERS_MAX) {
            throw new TooLarge(
                    "grpc: received message larger than max (a JSON value with more than " + MEMBERS_MAX + " members)");
        }
        members = 0;
        if (value.size() > 0) {
            whole.add(value.toByteArray());
            value.reset();
        }
    }

    private static boolean isSpace(byte character) {
        return character == ' ' || character == '\n' || character == '\r' || character == '\t';
    }

    /** The value exceeds the size limit. */
    static final class TooLarge extends RuntimeException {
        TooLarge(String message) {
            super(message, null, false, false);
        }
    }
}
