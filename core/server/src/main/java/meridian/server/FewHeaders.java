package meridian.server;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;

/** Limits the number of headers. Thousands of tiny ones fit into a head, and take forty times its size in memory. */
public final class FewHeaders implements HttpHeadersFactory {
    private static final int HEADERS_MAX = 128;

    /** Returns the settings of a decoder that limits the number of headers, and the size of the request line and of the headers. */
    public static HttpDecoderConfig decoderConfig(int bytesMax) {
        return new HttpDecoderConfig()
                .setMaxInitialLineLength(bytesMax)
                .setMaxHeaderSize(bytesMax)
                .setHeadersFactory(new FewHeaders())
                .setTrailersFactory(new FewHeaders());
    }

    @Override
    public HttpHeaders newHeaders() {
        return new DefaultHttpHeaders() {
            @Override
            public HttpHeaders add(CharSequence name, Object value) {
                if (size() >= HEADERS_MAX) {
                    throw new IllegalArgumentException("too many headers");
                }
                return super.add(name, value);
            }
        };
    }

    @Override
    public HttpHeaders newEmptyHeaders() {
        return newHeaders();
    }
}
