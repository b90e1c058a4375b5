package meridian.edge.guard;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import meridian.edge.request.Request;

/** Adds browser security headers to a response. */
record SecurityHeaders(boolean override) {
    private static final AsciiString TRANSPORT = AsciiString.cached("strict-transport-security");
    private static final AsciiString TRANSPORT_VALUE = AsciiString.cached("max-age=31536000");
    private static final AsciiString TYPES = AsciiString.cached("x-content-type-options");
    private static final AsciiString TYPES_VALUE = AsciiString.cached("nosniff");
    private static final AsciiString FRAMES = AsciiString.cached("x-frame-options");
    private static final AsciiString FRAMES_VALUE = AsciiString.cached("SAMEORIGIN");
    private static final AsciiString REFERRER = AsciiString.cached("referrer-policy");
    private static final AsciiString REFERRER_VALUE = AsciiString.cached("strict-origin-when-cross-origin");

    /** Browsers ignore HSTS without TLS (RFC 6797, 7.2). */
    void complete(Request request, HttpHeaders response) {
        if (request.client().secure()) {
            send(response, TRANSPORT, TRANSPORT_VALUE);
        }
        send(response, TYPES, TYPES_VALUE);
        send(response, FRAMES, FRAMES_VALUE);
        send(response, REFERRER, REFERRER_VALUE);
    }

    private void send(HttpHeaders response, AsciiString name, AsciiString value) {
        if (override || !response.contains(name)) {
            response.set(name, value);
        }
    }
}
