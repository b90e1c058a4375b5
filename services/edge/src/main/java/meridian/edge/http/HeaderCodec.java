package meridian.edge.http;

import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.util.AsciiString;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;

/** The binary form of headers, for files and for other nodes. They were validated when they were received. */
public final class HeaderCodec {
    private static final HttpHeadersFactory UNVALIDATED =
            DefaultHttpHeadersFactory.headersFactory().withValidation(false);

    private HeaderCodec() {}

    /** Empty headers that validate nothing. */
    public static HttpHeaders newHeaders() {
        return UNVALIDATED.newHeaders();
    }

    public static ByteWriter write(ByteWriter out, HttpHeaders headers) {
        return out.list(headers.entries(), header -> out.text(header.getKey()).text(header.getValue()));
    }

    public static HttpHeaders read(ByteReader in) {
        HttpHeaders headers = newHeaders();
        for (int left = in.count(); left > 0; left--) {
            headers.add(AsciiString.of(in.text()), AsciiString.of(in.text()));
        }
        return headers;
    }
}
