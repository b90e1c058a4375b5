package meridian.cli.http2;

import java.io.IOException;
import java.nio.ByteBuffer;

/** An HTTP/2 frame (RFC 9113, section 6). */
record Frame(int type, int flags, int stream, ByteBuffer content) {
    static final int DATA = 0;
    static final int HEADERS = 1;
    static final int RST_STREAM = 3;
    static final int SETTINGS = 4;
    static final int PING = 6;
    static final int GOAWAY = 7;
    static final int WINDOW_UPDATE = 8;
    static final int CONTINUATION = 9;

    static final int ACK = 0x1;
    static final int END_STREAM = 0x1;
    static final int END_HEADERS = 0x4;
    private static final int PADDED = 0x8;
    private static final int PRIORITY = 0x20;
    private static final int PRIORITY_BYTES = 5;

    boolean has(int flag) {
        return (flags & flag) != 0;
    }

    /** The payload of DATA or HEADERS, without padding and priority fields. */
    ByteBuffer payload() throws IOException {
        ByteBuffer payload = content.duplicate();
        int padding = has(PADDED) && payload.hasRemaining() ? payload.get() & 0xff : 0;
        int front = type == HEADERS && has(PRIORITY) ? PRIORITY_BYTES : 0;
        if (front + padding > payload.remaining()) {
            throw new IOException("frame padding exceeds the payload");
        }
        return payload.position(payload.position() + front).limit(payload.limit() - padding);
    }
}
