package meridian.edge.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.AsciiString;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Strict HTTP/1.1 request decoder. It refuses what Netty would repair, since a proxy in front may have parsed it
 * differently.
 */
public final class RequestDecoder extends HttpRequestDecoder {
    /** The memory of a parsed header, beside its name and value. */
    public static final int HEADER_BYTES = 128;

    private static final String VERSION = "HTTP/1.";
    private static final int OLD_WEB_SOCKET_KEY = "sec-websocket-key1".length();

    private final ChunkLines chunks = new ChunkLines();
    private int wordEnd;
    private int lengths;
    private boolean isBroken;

    private final LongConsumer charge;
    private long charged;

    // The size of the head or the trailers that are being read.
    private int headBytes;
    private int headers;

    /** Netty keeps a buffer for the longest line so far, rounded up to a power of two. */
    private int longestHead;

    /** @param charge is told by how many bytes the decoder's memory has changed */
    public RequestDecoder(HttpDecoderConfig config, LongConsumer charge) {
        super(config);
        this.charge = charge;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws Exception {
        if (isBroken) {
            in.skipBytes(in.readableBytes());
            return;
        }
        try {
            chunks.check(in);
        } catch (IllegalArgumentException e) {
            isBroken = true;
            in.skipBytes(in.readableBytes());
            LastHttpContent end = new DefaultLastHttpContent(Unpooled.EMPTY_BUFFER);
            end.setDecoderResult(DecoderResult.failure(e));
            out.add(end);
            return;
        }
        int before = in.readableBytes();
        super.decode(context, in, out);
        int read = before - in.readableBytes();
        chunks.read(read, out);
        if (headers > 0 || out.isEmpty() || out.getFirst() instanceof HttpRequest) {
            headBytes += read;
            longestHead = Math.max(longestHead, headBytes);
        }
        if (!out.isEmpty()) {
            headBytes = 0;
            headers = 0;
        }
        long held = 2L * longestHead + headBytes + (long) HEADER_BYTES * headers + in.readableBytes();
        charge.accept(held - charged);
        charged = held;
    }

    @Override
    protected String splitFirstWordInitialLine(byte[] line, int start, int length) {
        wordEnd = -1;
        lengths = 0;
        return super.splitFirstWordInitialLine(line, follow(start, length), length);
    }

    @Override
    protected String splitSecondWordInitialLine(byte[] line, int start, int length) {
        return super.splitSecondWordInitialLine(line, follow(line, start, length), length);
    }

    @Override
    protected String splitThirdWordInitialLine(byte[] line, int start, int length) {
        String version = super.splitThirdWordInitialLine(line, follow(line, start, length), length);
        if (HttpVersion.HTTP_1_1.text().equals(version)
                || HttpVersion.HTTP_1_0.text().equals(version)) {
            return version;
        }
        if (!version.startsWith("HTTP/")) {
            throw new IllegalArgumentException("its version is not HTTP");
        }
        // A client of a later HTTP/1 version also understands this one (RFC 9110, 2.5).
        boolean isLater = version.length() == VERSION.length() + 1
                && version.startsWith(VERSION)
                && Character.isDigit(version.charAt(VERSION.length()));
        return isLater ? HttpVersion.HTTP_1_1.text() : version;
    }

    private int follow(byte[] line, int start, int length) {
        if (length > 0 && line[start - 1] != ' ') {
            throw new IllegalArgumentException("its request line has a separator other than a space");
        }
        return follow(start, length);
    }

    /** Exactly one space separates the parts (RFC 9112, 3). */
    private int follow(int start, int length) {
        if (length > 0 && start != wordEnd + 1) {
            throw new IllegalArgumentException("its request line has too many spaces");
        }
        wordEnd = start + length;
        return start;
    }

    @Override
    protected AsciiString splitHeaderName(byte[] line, int start, int length) {
        headers++;
        AsciiString name = super.splitHeaderName(line, start, length);
        if (length == OLD_WEB_SOCKET_KEY && name.contentEqualsIgnoreCase("sec-websocket-key1")) {
            // Netty would read the next bytes as an undeclared body, and the origin as another request.
            throw new IllegalArgumentException("it requests an obsolete WebSocket version");
        }
        if (length == HttpHeaderNames.CONTENT_LENGTH.length()
                && HttpHeaderNames.CONTENT_LENGTH.contentEqualsIgnoreCase(name)
                && ++lengths > 1) {
            throw new IllegalArgumentException("it declares its length more than once");
        }
        return name;
    }
}
