package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import meridian.cache.engine.Args;
import org.jspecify.annotations.Nullable;

/** Incremental parser of RESP and inline commands, so that a long command is not scanned twice. */
final class RequestDecoder {
    private static final int LINE_MAX = 64 << 10;
    private static final int WORDS_MAX = 1 << 20;
    private static final int WORDS_USUAL = 256;
    private static final int DIGITS_MAX = 10;

    /** A web page can make a browser send an HTTP request here, whose body would be run as inline commands. */
    private static final Set<String> HTTP = Set.of("post", "host:");

    /** Enough for a login. */
    private static final int UNAUTHENTICATED_ARGS_MAX = 10;

    private static final int UNAUTHENTICATED_ARG_BYTES_MAX = 16 << 10;

    private final int bytesMax;
    private List<byte[]> args = new ArrayList<>();
    private int missing;
    private int length = -1;
    private long bytes;
    private long heldBytes;

    /** @param bytesMax of one command */
    RequestDecoder(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** A protocol error. The connection is unusable afterwards. */
    static final class Malformed extends Exception {
        private static final long serialVersionUID = 1;

        Malformed(String message) {
            super(message, null, false, false);
        }
    }

    /**
     * The next command, if it is complete. An empty one is a no-op.
     *
     * @param unauthenticated whether the lower limits before authentication apply
     */
    byte @Nullable [][] next(ByteBuf in, boolean unauthenticated) throws Malformed {
        if (missing == 0 && in.isReadable() && in.getByte(in.readerIndex()) != '*') {
            return line(in);
        }
        if (missing == 0) {
            Integer size = number(in, "invalid multibulk length");
            if (size == null) {
                return null;
            }
            if (size <= 0) {
                return new byte[0][];
            }
            if (size > WORDS_MAX) {
                throw new Malformed("invalid multibulk length");
            }
            if (unauthenticated && size > UNAUTHENTICATED_ARGS_MAX) {
                throw new Malformed("unauthenticated multibulk length");
            }
            missing = size;
            bytes = 0;
        }
        while (missing > 0) {
            if (length < 0) {
                if (!in.isReadable()) {
                    return null;
                }
                if (in.getByte(in.readerIndex()) != '$') {
                    throw new Malformed("expected '$', got '" + (char) in.getByte(in.readerIndex()) + "'");
                }
                Integer next = number(in, "invalid bulk length");
                if (next == null) {
                    return null;
                }
                bytes += next;
                if (next < 0 || bytes > bytesMax) {
                    throw new Malformed("invalid bulk length");
                }
                if (unauthenticated && next > UNAUTHENTICATED_ARG_BYTES_MAX) {
                    throw new Malformed("unauthenticated bulk length");
                }
                length = next;
            }
            if (in.readableBytes() < length + 2) {
                return null;
            }
            byte[] word = new byte[length];
            in.readBytes(word).skipBytes(2);
            args.add(word);
            heldBytes += length + Args.OVERHEAD;
            missing--;
            length = -1;
        }
        byte[][] whole = args.toArray(byte[][]::new);
        heldBytes = 0;
        if (whole.length > WORDS_USUAL) {
            args = new ArrayList<>();
        } else {
            args.clear();
        }
        return whole;
    }

    /** Of the incomplete command. */
    long heldBytes() {
        return heldBytes;
    }

    /** The client is gone, though its connection may linger. */
    void release() {
        args = new ArrayList<>();
    }

    /** The number after a line's type prefix; null if the line is incomplete. */
    private static @Nullable Integer number(ByteBuf in, String problem) throws Malformed {
        int end = in.writerIndex();
        int at = in.readerIndex() + 1;
        boolean negative = at < end && in.getByte(at) == '-';
        at += negative ? 1 : 0;
        int first = at;
        int value = 0;
        for (; at < end; at++) {
            int digit = in.getByte(at) - '0';
            if (digit == '\r' - '0' && at > first) {
                if (at + 1 == end) {
                    return null;
                }
                in.readerIndex(at + 2);
                return negative ? -value : value;
            }
            if (digit < 0 || digit > 9 || at - first >= DIGITS_MAX || value > Integer.MAX_VALUE / 10 - 1) {
                throw new Malformed(problem);
            }
            value = value * 10 + digit;
        }
        return null;
    }

    private static byte @Nullable [][] line(ByteBuf in) throws Malformed {
        int end = in.indexOf(in.readerIndex(), in.writerIndex(), (byte) '\n');
        if (end < 0) {
            if (in.readableBytes() > LINE_MAX) {
                throw new Malformed("too big inline request");
            }
            return null;
        }
        byte[] line = new byte[end - in.readerIndex()];
        in.readBytes(line).skipBytes(1);
        int length = line.length > 0 && line[line.length - 1] == '\r' ? line.length - 1 : line.length;
        byte[][] args = split(line, length);
        if (args.length > 0
                && HTTP.contains(new String(args[0], StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT))) {
            throw new Malformed("this port does not serve HTTP");
        }
        return args;
    }

    /** At blanks outside quotes. */
    private static byte[][] split(byte[] line, int length) throws Malformed {
        List<byte[]> found = new ArrayList<>();
        ByteArrayOutputStream word = new ByteArrayOutputStream();
        boolean open = false;
        int quote = 0;
        for (int i = 0; i < length; i++) {
            byte c = line[i];
            if (quote != 0) {
                if (c == quote) {
                    quote = 0;
                } else if (c == '\\' && i + 1 < length) {
                    word.write(escaped(line[++i], quote));
                } else {
                    word.write(c);
                }
            } else if (c == '"' || c == '\'') {
                quote = c;
                open = true;
            } else if (c == ' ' || c == '\t') {
                if (open) {
                    found.add(word.toByteArray());
                    word.reset();
                    open = false;
                }
            } else {
                word.write(c);
                open = true;
            }
        }
        if (quote != 0) {
            throw new Malformed("unbalanced quotes in request");
        }
        if (open) {
            found.add(word.toByteArray());
        }
        return found.toArray(byte[][]::new);
    }

    private static int escaped(byte c, int quote) {
        if (quote == '\'') {
            return c;
        }
        return switch (c) {
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'b' -> '\b';
            case 'a' -> 7;
            default -> c;
        };
    }
}
