package meridian.edge.cdn;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** An HTTP/1.1 request or response, read without any of the gateway's code. */
@SuppressWarnings("ArrayRecordComponent") // Messages are never compared.
record Message(String line, Map<String, String> headers, byte[] body) {
    /** Null at the end of the stream. Names are in lower case, and repeated headers are joined. */
    static Message readHead(InputStream in) throws IOException {
        String line = readLine(in);
        if (line == null) {
            return null;
        }
        Map<String, String> headers = new TreeMap<>();
        for (String header = readLine(in); !header.isEmpty(); header = readLine(in)) {
            String[] parts = header.split(":", 2);
            headers.merge(parts[0].toLowerCase(Locale.ROOT), parts[1].strip(), (first, next) -> first + ", " + next);
        }
        return new Message(line, headers, new byte[0]);
    }

    /** @throws EOFException if the body is incomplete */
    Message readBody(InputStream in) throws IOException {
        if (!has("transfer-encoding")) {
            return new Message(
                    line, headers, readFully(in, Integer.parseInt(headers.getOrDefault("content-length", "0"))));
        }
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        int size;
        do {
            String sizeLine = readLine(in);
            if (sizeLine == null) {
                throw new EOFException();
            }
            size = Integer.parseInt(sizeLine, 16);
            all.writeBytes(readFully(in, size));
            readLine(in);
        } while (size > 0);
        return new Message(line, headers, all.toByteArray());
    }

    private static byte[] readFully(InputStream in, int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException();
        }
        return bytes;
    }

    private static String readLine(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                return null;
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    boolean has(String name) {
        return headers.containsKey(name);
    }

    /** Empty if it is absent. */
    String header(String name) {
        return headers.getOrDefault(name, "");
    }

    String text() {
        return new String(body, StandardCharsets.UTF_8);
    }

    /** Of a request. */
    String uri() {
        return line.split(" ", -1)[1];
    }

    /** Of a response. */
    int status() {
        return Integer.parseInt(uri());
    }

    String cacheStatus() {
        return header("cache-status");
    }

    boolean isHit() {
        return cacheStatus().matches(".*; hit; ttl=-?\\d+");
    }
}
