package meridian.worker.storage;

import java.io.IOException;
import java.util.Map;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;
import org.apache.flink.core.fs.FSDataInputStream;

/** Reads one version of an object in ranges, which grow while it is read in order. */
final class ObjectDownload extends FSDataInputStream {
    private static final int RANGE_BYTES_MIN = 256 << 10;
    private static final int RANGE_BYTES_MAX = 4 << 20;

    private final ObjectClient client;
    private final ObjectName name;
    private final ObjectClient.Response head;
    private byte[] range = {};
    private long rangeStart;
    private long position;

    ObjectDownload(ObjectClient client, ObjectName name) throws IOException {
        this.client = client;
        this.name = name;
        this.head = client.send("HEAD", name, Map.of());
    }

    @Override
    public void seek(long to) {
        position = to;
    }

    @Override
    public long getPos() {
        return position;
    }

    @Override
    public int available() {
        return Math.clamp(head.length() - position, 0, Integer.MAX_VALUE);
    }

    @Override
    public int read() throws IOException {
        return fill() ? Byte.toUnsignedInt(range[(int) (position++ - rangeStart)]) : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        int copied = 0;
        while (copied < length && fill()) {
            int from = (int) (position - rangeStart);
            int count = Math.min(length - copied, range.length - from);
            System.arraycopy(range, from, into, offset + copied, count);
            position += count;
            copied += count;
        }
        return copied == 0 && length > 0 ? -1 : copied;
    }

    /** Makes the range contain the position. Returns false at the end of the object. */
    private boolean fill() throws IOException {
        if (position >= head.length()) {
            return false;
        }
        long end = rangeStart + range.length;
        if (position < rangeStart || position >= end) {
            int size = Math.clamp(position == end ? 4L * range.length : 0, RANGE_BYTES_MIN, RANGE_BYTES_MAX);
            range = client.send(
                            "GET",
                            name,
                            Map.of(),
                            Map.of("Range", "bytes=" + position + "-" + (position + size - 1), "If-Match", head.etag()),
                            S3Client.NO_BODY)
                    .body()
                    .array();
            rangeStart = position;
        }
        return true;
    }
}
