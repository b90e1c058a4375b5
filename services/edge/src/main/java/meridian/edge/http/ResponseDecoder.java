package meridian.edge.http;

import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.util.AsciiString;

/** HTTP/1.1 response decoder. Framing depends on the request. */
public final class ResponseDecoder extends HttpResponseDecoder {
    private boolean isForHead;
    private int lengths;

    public ResponseDecoder(HttpDecoderConfig config) {
        super(config);
    }

    public void expect(HttpMethod method) {
        isForHead = HttpMethod.HEAD.equals(method);
    }

    /** Whether undecoded bytes remain. */
    public boolean hasMore() {
        return actualReadableBytes() > 0;
    }

    @Override
    protected String splitFirstWordInitialLine(byte[] line, int start, int length) {
        lengths = 0;
        return super.splitFirstWordInitialLine(line, start, length);
    }

    /** Whitespace before the colon is tolerated and removed (RFC 9112, 5.1); nothing else is. */
    @Override
    protected AsciiString splitHeaderName(byte[] line, int start, int length) {
        int end = start + length;
        while (line[end] == ' ' || line[end] == '\t') {
            end++;
        }
        if (line[end] != ':') {
            throw new IllegalArgumentException("a header has a space in its name");
        }
        AsciiString name = super.splitHeaderName(line, start, length);
        if (HttpHeaderNames.CONTENT_LENGTH.contentEqualsIgnoreCase(name) && ++lengths > 1) {
            throw new IllegalArgumentException("it declares its length more than once");
        }
        return name;
    }

    @Override
    protected boolean isContentAlwaysEmpty(HttpMessage message) {
        return isForHead || super.isContentAlwaysEmpty(message);
    }
}
