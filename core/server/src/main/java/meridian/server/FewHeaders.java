package meridian.server;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;

/** Thousands of tiny headers fit into a head, and take forty times its size in memory. */
public final class FewHeaders implements HttpHeadersFactory {
    private static final int HEADERS_MAX = 128;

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
