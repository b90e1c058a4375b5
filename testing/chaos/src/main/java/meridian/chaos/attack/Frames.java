package meridian.chaos.attack;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/** Raw HTTP/2 frames (RFC 9113), valid or invalid. */
final class Frames {
    static final int DATA = 0;
    static final int HEADERS = 1;
    static final int RST_STREAM = 3;
    static final int SETTINGS = 4;

    private static final int END_HEADERS = 4;
    private static final int HEAD_BYTES = 9;
    private static final int STRING_PREFIX_MAX = 127;
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private Frames() {}

    /** The client preface. */
    static byte[] hello() {
        ByteArrayOutputStream hello = new ByteArrayOutputStream();
        hello.writeBytes(PREFACE);
        hello.writeBytes(frame(SETTINGS, 0, 0, new byte[0]));
        return hello.toByteArray();
    }

    static byte[] frame(int type, int flags, int stream, byte[] content) {
        byte[] frame = new byte[HEAD_BYTES + content.length];
        frame[0] = (byte) (content.length >> 16);
        frame[1] = (byte) (content.length >> 8);
        frame[2] = (byte) content.length;
        frame[3] = (byte) type;
        frame[4] = (byte) flags;
        frame[5] = (byte) (stream >> 24);
        frame[6] = (byte) (stream >> 16);
        frame[7] = (byte) (stream >> 8);
        frame[8] = (byte) stream;
        System.arraycopy(content, 0, frame, HEAD_BYTES, content.length);
        return frame;
    }

    /** A gRPC call that starts and never continues. */
    static byte[] call(int stream, String path, int fillerLength) {
        ByteArrayOutputStream headers = new ByteArrayOutputStream();
        header(headers, ":method", "POST");
        header(headers, ":scheme", "http");
        header(headers, ":path", path);
        header(headers, ":authority", "node");
        header(headers, "content-type", "application/grpc");
        header(headers, "te", "trailers");
        header(headers, "filler", "x".repeat(fillerLength));
        return frame(HEADERS, END_HEADERS, stream, headers.toByteArray());
    }

    /** As a literal without indexing (RFC 7541, section 6.2.2). */
    private static void header(ByteArrayOutputStream out, String name, String value) {
        out.write(0);
        string(out, name);
        string(out, value);
    }

    private static void string(ByteArrayOutputStream out, String text) {
        int length = text.length();
        if (length < STRING_PREFIX_MAX) {
            out.write(length);
        } else {
            out.write(STRING_PREFIX_MAX);
            int rest = length - STRING_PREFIX_MAX;
            while (rest > STRING_PREFIX_MAX) {
                out.write((rest & STRING_PREFIX_MAX) | (STRING_PREFIX_MAX + 1));
                rest >>= 7;
            }
            out.write(rest);
        }
        out.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }
}
