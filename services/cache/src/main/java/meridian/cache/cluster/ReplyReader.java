package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** Incremental parser of reply boundaries, so that a long reply is not scanned twice. */
final class ReplyReader {
    private int missing = 1;
    private int read;

    /** The next reply, if it is complete. */
    @Nullable
    ByteBuf next(ByteBuf in) {
        while (missing > 0) {
            int begin = in.readerIndex() + read;
            int end = in.indexOf(begin, in.writerIndex(), (byte) '\n');
            if (end < 0) {
                return null;
            }
            int after = end + 1 - in.readerIndex();
            int parts = 0;
            switch (in.getByte(begin)) {
                case '$', '=', '!' -> {
                    int length = number(in, begin + 1);
                    after += length < 0 ? 0 : length + 2;
                    if (after > in.readableBytes()) {
                        return null;
                    }
                }
                case '*', '~', '>' -> parts = Math.max(0, number(in, begin + 1));
                case '%' -> parts = 2 * number(in, begin + 1);
                default -> {
                    // It ends with its line.
                }
            }
            missing += parts - 1;
            read = after;
        }
        ByteBuf whole = in.readRetainedSlice(read);
        missing = 1;
        read = 0;
        return whole;
    }

    /** The one that begins there, up to the end of its line. */
    static int number(ByteBuf in, int from) {
        boolean negative = in.getByte(from) == '-';
        int value = 0;
        for (int at = negative ? from + 1 : from; in.getByte(at) != '\r'; at++) {
            value = value * 10 + in.getByte(at) - '0';
        }
        return negative ? -value : value;
    }
}
