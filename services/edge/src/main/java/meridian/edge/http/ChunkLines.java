package meridian.edge.http;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpConstants;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.internal.StringUtil;
import java.util.List;

/**
 * Validates chunk size lines before Netty does, which ignores anything between the size and the end of the line. It
 * follows Netty's read position.
 */
final class ChunkLines {
    private static final int HEX_SHIFT = 4;
    private static final int LINE_END = 2;

    /** Bytes until the next size line, or one of these two constants. */
    private long left = NO_CHUNKS;

    private static final long NO_CHUNKS = -1;
    private static final long TRAILERS = Long.MAX_VALUE;

    void check(ByteBuf in) {
        if (left != 0) {
            return;
        }
        int begin = in.readerIndex();
        int end = in.indexOf(begin, in.writerIndex(), HttpConstants.LF);
        if (end < 0) {
            return;
        }
        long size = 0;
        int at = begin;
        for (int digit = digit(in, at); digit >= 0; digit = digit(in, ++at)) {
            size = (size << HEX_SHIFT) + digit;
            if (size > Integer.MAX_VALUE) {
                throw new IllegalArgumentException("a chunk is too long");
            }
        }
        if (at == begin || !isEnd(in, at, end)) {
            throw new IllegalArgumentException("invalid chunk size");
        }
        left = size == 0 ? TRAILERS : end + 1 - begin + size + LINE_END;
    }

    private static int digit(ByteBuf in, int at) {
        return StringUtil.decodeHexNibble(in.getByte(at));
    }

    /** Only extensions may follow, optionally after whitespace. Netty validates those. */
    private static boolean isEnd(ByteBuf in, int digitsEnd, int lineEnd) {
        int at = digitsEnd;
        while (in.getByte(at) == ' ' || in.getByte(at) == '\t') {
            at++;
        }
        return in.getByte(at) == ';' || (at == digitsEnd && at == lineEnd - 1 && in.getByte(at) == '\r');
    }

    /** @param out the decoded messages */
    void read(int bytes, List<Object> out) {
        if (left > 0 && left != TRAILERS) {
            left -= bytes;
        } else if (!out.isEmpty()) {
            Object last = out.getLast();
            if (last instanceof LastHttpContent) {
                left = NO_CHUNKS;
            } else if (last instanceof HttpMessage head && HttpUtil.isTransferEncodingChunked(head)) {
                left = 0;
            }
        }
    }
}
