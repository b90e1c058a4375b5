package meridian.files.meta;

import java.io.IOException;
import java.io.InputStream;

/** The incoming data of an upload. */
public interface Payload {
    InputStream bytes();

    /** Returns an upper bound of the size, which is exact, except for form uploads. */
    long sizeMax();

    /** Called after the last read. Throws unless the data matches the client's signature and checksums. */
    Digests finish() throws IOException;
}
