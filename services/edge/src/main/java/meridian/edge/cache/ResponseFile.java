package meridian.edge.cache;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32C;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Disk;
import meridian.edge.http.HeaderCodec;

/**
 * The file of a stored response: the length of its head, the head, the head's checksum, and the body. The head has the
 * body's length and checksum. Files are not synced: one that a crash left incomplete fails these checks.
 *
 * <p>Reading throws {@link UncheckedIOException} or {@link ByteReader.Malformed}.
 */
record ResponseFile(Disk disk, Path path) {
    private static final int FORMAT = 1;
    private static final int HEAD_MAX = 1 << 20;

    /** @param response with an empty body */
    record Head(CachedResponse response, int bodyOffset, int bodyLength, long bodyChecksum) {
        long fileSize() {
            return (long) bodyOffset + bodyLength;
        }
    }

    /** Returns the file's size. */
    long write(CachedResponse response, byte[] body) {
        Freshness freshness = response.freshness();
        ByteWriter head = new ByteWriter(1 << 10).u8(FORMAT);
        head.varint(body.length).u64(checksum(body));
        head.text(response.key().url())
                .text(response.key().context())
                .text(response.key().variant())
                .varint(response.key().slice());
        head.varint(response.status().code());
        HeaderCodec.write(head, response.headers());
        head.varint(response.length()).varint(response.sliceSize());
        head.u64(freshness.created())
                .u64(freshness.expires())
                .varint(freshness.staleWhileRevalidate())
                .varint(freshness.staleIfError());
        head.text(freshness.audience().name()).list(response.tags(), head::text);
        byte[] bytes = head.toArray();
        byte[] framed = new ByteWriter(bytes.length + 2 * Long.BYTES)
                .u64(bytes.length)
                .raw(bytes)
                .u64(checksum(bytes))
                .toArray();
        try (Disk.Appender file = disk.create(path)) {
            file.write(framed);
            file.write(body);
        }
        return (long) framed.length + body.length;
    }

    /** @param empty the body for the result */
    Head readHead(Body empty) {
        long length = new ByteReader(disk.read(path, 0, Long.BYTES)).u64();
        require(length > 0 && length <= HEAD_MAX);
        byte[] bytes = disk.read(path, Long.BYTES, (int) length + Long.BYTES);
        require(bytes.length == length + Long.BYTES
                && new ByteReader(bytes, (int) length, bytes.length).u64()
                        == checksum(Arrays.copyOf(bytes, (int) length)));
        ByteReader in = new ByteReader(bytes);
        require(in.u8() == FORMAT);
        int bodyLength = in.number();
        long bodyChecksum = in.u64();
        CachedResponse response = new CachedResponse(
                new CacheKey(in.text(), in.text(), in.text(), in.number()),
                HttpResponseStatus.valueOf(in.number()),
                HeaderCodec.read(in),
                empty,
                in.varint(),
                in.number(),
                new Freshness(in.u64(), in.u64(), in.varint(), in.varint(), Audience.valueOf(in.text())),
                in.list(in::text),
                new AtomicInteger());
        return new Head(response, Long.BYTES + bytes.length, bodyLength, bodyChecksum);
    }

    byte[] readBody(Head head) {
        byte[] body = disk.read(path, head.bodyOffset, head.bodyLength);
        require(body.length == head.bodyLength && checksum(body) == head.bodyChecksum);
        return body;
    }

    static long checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return crc.getValue();
    }

    private static void require(boolean isIntact) {
        if (!isIntact) {
            throw new ByteReader.Malformed("the file is incomplete or corrupt");
        }
    }
}
