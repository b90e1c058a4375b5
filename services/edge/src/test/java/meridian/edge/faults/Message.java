package meridian.edge.faults;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** Minimal HTTP/1.1 for both ends of a gateway. */
final class Message {
    private Message() {}

    /** @param line the start line; empty at EOF */
    record Head(String line, Map<String, String> headers) {
        boolean isEmpty() {
            return line.isEmpty();
        }

        String header(String name) {
            return headers.getOrDefault(name, "");
        }

        int status() {
            return Integer.parseInt(line.split(" ", 3)[1]);
        }
    }

    static final class Reader {
        private final InputStream in;

        Reader(InputStream in) {
            this.in = in;
        }

        Head head() throws IOException {
            String first = line();
            Map<String, String> headers = new HashMap<>();
            if (!first.isEmpty()) {
                for (String line = line(); !line.isEmpty(); line = line()) {
                    int colon = line.indexOf(':');
                    headers.put(
                            line.substring(0, colon).toLowerCase(Locale.ROOT),
                            line.substring(colon + 1).trim());
                }
            }
            return new Head(first, headers);
        }

        /** Also empty at EOF, but EOF within a line is an error. */
        private String line() throws IOException {
            ByteArrayOutputStream line = new ByteArrayOutputStream();
            for (int next = in.read(); next != '\n'; next = in.read()) {
                if (next < 0) {
                    if (line.size() > 0) {
                        throw new EOFException("the message ends in a line");
                    }
                    return "";
                }
                line.write(next);
            }
            return line.toString(StandardCharsets.ISO_8859_1).trim();
        }

        byte[] body(Head head) throws IOException {
            if (!head.header("transfer-encoding").equals("chunked")) {
                String length = head.header("content-length");
                return exactly(length.isEmpty() ? 0 : Integer.parseInt(length));
            }
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            for (int length = Integer.parseInt(line(), 16); length > 0; length = Integer.parseInt(line(), 16)) {
                body.writeBytes(exactly(length));
                line();
            }
            line();
            return body.toByteArray();
        }

        private byte[] exactly(int length) throws IOException {
            byte[] bytes = in.readNBytes(length);
            if (bytes.length < length) {
                throw new EOFException("the body ends after " + bytes.length + " of " + length + " bytes");
            }
            return bytes;
        }

        boolean hasMore() throws IOException {
            return in.available() > 0;
        }
    }
}
