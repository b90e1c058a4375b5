package meridian.server.streaming;

import java.io.IOException;
import java.io.InputStream;

/** Base class for streams that implement only bulk reads. */
public abstract class BulkInput extends InputStream {
    @Override
    public abstract int read(byte[] into, int offset, int length) throws IOException;

    @Override
    public final int read() throws IOException {
        byte[] one = new byte[1];
        return readNBytes(one, 0, 1) == 0 ? -1 : one[0] & 0xff;
    }
}
