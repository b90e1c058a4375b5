package meridian.edge.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.AsciiString;
import java.util.List;

/**
 * Strict HTTP/1.1 request decoder. It refuses what Netty would repair, since a proxy in front may have parsed it
 * differently.
 */
public final class RequestDecoder extends HttpRequestDecoder {
    private static final String VERSION = "HTTP/1.";
    private static final int OLD_WEB_SOCKET_KEY = "sec-websocket-key1".length();

    private final ChunkLines chunks = new ChunkLines();
    private int wordEnd;
    private int lengths;
    private boolean isBroken;

    public RequestDecoder(HttpDecoderConfig config) {
        super(config);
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
        chunks.read(before - in.readableBytes(), out);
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
