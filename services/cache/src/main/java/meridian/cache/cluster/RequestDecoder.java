package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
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
    private static final int INCOMPLETE = Integer.MIN_VALUE;
    private static final byte[][] NO_ARGS = {};

    /** A web page can make a browser send an HTTP request here, whose body would be run as inline commands. */
    private static final Set<String> HTTP = Set.of("post", "host:");

    /** Before a client has logged in, its commands may only be as large as a login needs. */
    private static final int UNAUTHENTICATED_ARGS_MAX = 10;

    private static final int UNAUTHENTICATED_ARG_BYTES_MAX = 16 << 10;

    private final int bytesMax;
    private byte[][] args = NO_ARGS;
    private int count;
    private int missing;
    private int length = -1;
    private long bytes;
    /** The read position in the input's array. */
    private int position;

    /** @param bytesMax the maximum size of one command */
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
     * @param in backed by an array
     * @param unauthenticated whether the lower limits before authentication apply
     */
    byte @Nullable [][] next(ByteBuf in, boolean unauthenticated) throws Malformed {
        if (!in.isReadable()) {
            return null;
        }
        byte[] array = in.array();
        int offset = in.arrayOffset();
        position = offset + in.readerIndex();
        if (missing == 0 && array[position] != '*') {
            return line(in);
        }
        byte[][] command = multibulk(array, offset + in.writerIndex(), unauthenticated);
        in.readerIndex(position - offset);
        return command;
    }

    private byte @Nullable [][] multibulk(byte[] in, int end, boolean unauthenticated) throws Malformed {
        if (missing == 0) {
            int size = number(in, end, "invalid multibulk length");
            if (size == INCOMPLETE) {
                return null;
            }
            if (size <= 0) {
                return NO_ARGS;
            }
            if (size > WORDS_MAX) {
                throw new Malformed("invalid multibulk length");
            }
            if (unauthenticated && size > UNAUTHENTICATED_ARGS_MAX) {
                throw new Malformed("unauthenticated multibulk length");
            }
            missing = size;
            // The announced size alone must not allocate much.
            args = new byte[Math.min(size, WORDS_USUAL)][];
        }
        while (missing > 0) {
            if (length < 0) {
                if (position == end) {
                    return null;
                }
                if (in[position] != '$') {
                    throw new Malformed("expected '$', got '" + (char) in[position] + "'");
                }
                int next = number(in, end, "invalid bulk length");
                if (next == INCOMPLETE) {
                    return null;
                }
                if (next < 0 || bytes + next > bytesMax) {
                    throw new Malformed("invalid bulk length");
                }
                if (unauthenticated && next > UNAUTHENTICATED_ARG_BYTES_MAX) {
                    throw new Malformed("unauthenticated bulk length");
                }
                length = next;
            }
            if (end - position < length + 2) {
                return null;
            }
            if (count == args.length) {
                args = Arrays.copyOf(args, count + Math.min(count, missing));
            }
            args[count++] = Arrays.copyOfRange(in, position, position + length);
            position += length + 2;
            bytes += length;
            missing--;
            length = -1;
        }
        byte[][] whole = args;
        release();
        return whole;
    }

    /** Returns the memory that the incomplete command takes. */
    long heldBytes() {
        return bytes + (long) count * Args.OVERHEAD;
    }

    /** Forgets the current command. */
    void release() {
        args = NO_ARGS;
        count = 0;
        bytes = 0;
    }

    /** Returns the number after a line's type prefix, or {@link #INCOMPLETE}. */
    private int number(byte[] in, int end, String problem) throws Malformed {
        int at = position + 1;
        boolean negative = at < end && in[at] == '-';
        at += negative ? 1 : 0;
        int first = at;
        int value = 0;
        for (; at < end; at++) {
            int digit = in[at] - '0';
            if (digit == '\r' - '0' && at > first) {
                if (at + 1 == end) {
                    return INCOMPLETE;
                }
                position = at + 2;
                return negative ? -value : value;
            }
            if (digit < 0 || digit > 9 || at - first >= DIGITS_MAX || value > Integer.MAX_VALUE / 10 - 1) {
                throw new Malformed(problem);
            }
            value = value * 10 + digit;
        }
        return INCOMPLETE;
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

    /** Splits an inline command at blanks outside quotes. */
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
