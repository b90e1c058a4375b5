package meridian.edge.proxy;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** A minimal message parser, correct for unambiguous messages. */
final class PlainReader {
    private static final String LINE_END = "\r\n";
    private static final int HEX = 16;

    private final InputStream in;

    PlainReader(InputStream in) {
        this.in = in;
    }

    /** The headers and the dechunked body; nothing at EOF. */
    String message(boolean withBody) throws IOException {
        StringBuilder message = new StringBuilder();
        String line = line();
        if (line.isEmpty()) {
            return "";
        }
        while (!line.equals(LINE_END)) {
            message.append(line);
            line = line();
            if (line.isEmpty()) {
                throw new EOFException("Only this of a head came: " + message);
            }
        }
        List<String> lengths = values(message, "content-length");
        boolean isChunked = values(message, "transfer-encoding").equals(List.of("chunked"));
        message.append(LINE_END);
        if (isChunked && !lengths.isEmpty()) {
            throw new IOException("The message length is unknown: " + message);
        }
        boolean hasBody = withBody && !message.toString().startsWith("HTTP/1.1 304 ");
        if (hasBody && isChunked) {
            chunks(message);
        } else if (hasBody && !lengths.isEmpty()) {
            message.append(text(Integer.parseInt(String.join("&", lengths))));
        }
        return message.toString();
    }

    private static List<String> values(CharSequence head, String name) {
        return Arrays.stream(head.toString().split(LINE_END))
                .filter(line -> line.toLowerCase(Locale.ROOT).startsWith(name + ":"))
                .map(line -> line.substring(name.length() + 1).strip().toLowerCase(Locale.ROOT))
                .toList();
    }

    /** Trailers come behind the body. */
    private void chunks(StringBuilder message) throws IOException {
        int size;
        do {
            String line = line();
            size = Integer.parseInt(line.split("[;\r]", 2)[0].strip(), HEX);
            if (size > 0) {
                message.append(text(size));
                text(LINE_END.length());
            }
        } while (size > 0);
        for (String line = line(); !line.equals(LINE_END); line = line()) {
            if (line.isEmpty()) {
                throw new EOFException("Its end is missing: " + message);
            }
            message.append(line);
        }
    }

    private String text(int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("Only " + bytes.length + " of " + length + " bytes came");
        }
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private String line() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        int next = in.read();
        while (next >= 0) {
            line.write(next);
            if (next == '\n') {
                break;
            }
            next = in.read();
        }
        return line.toString(StandardCharsets.ISO_8859_1);
    }
}
