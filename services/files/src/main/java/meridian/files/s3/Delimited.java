package meridian.files.s3;

import java.io.IOException;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import meridian.s3.S3Error;
import meridian.server.streaming.BulkInput;

/** Reads up to a delimiter, and positions the stream after it. */
final class Delimited extends BulkInput {
    static final int WINDOW = 16 << 10;

    private final PushbackInputStream in;
    private final String delimiter;
    private boolean ended;

    /** @param in must allow a pushback of {@link #WINDOW} bytes */
    Delimited(PushbackInputStream in, String delimiter) {
        this.in = in;
        this.delimiter = delimiter;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (ended) {
            return -1;
        }
        byte[] window = in.readNBytes(WINDOW);
        int at = new String(window, StandardCharsets.ISO_8859_1).indexOf(delimiter);
        S3Error.MalformedPOSTRequest.unless(at >= 0 || window.length == WINDOW, "The form ends too early.");
        ended = at == 0;
        int count = Math.min(length, at >= 0 ? at : WINDOW - delimiter.length());
        int used = ended ? delimiter.length() : count;
        in.unread(window, used, window.length - used);
        System.arraycopy(window, 0, into, offset, count);
        return ended ? -1 : count;
    }

    String text() throws IOException {
        byte[] bytes = readNBytes(WINDOW);
        S3Error.MalformedPOSTRequest.unless(ended, "A field of the form is too long.");
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
