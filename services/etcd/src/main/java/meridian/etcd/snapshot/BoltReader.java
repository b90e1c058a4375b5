package meridian.etcd.snapshot;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.store.rocks.BrokenSnapshot;

/** Reads the buckets of a bbolt file that is not being written. Inconsistencies throw {@link BrokenSnapshot}. */
final class BoltReader {
    private static final int PAGE_MAX = 1 << 16;
    private static final int PAGE_MIN = 512;
    private static final int DEPTH_MAX = 32;
    /** Of a page with its overflow pages: etcd accepts requests of several MiB. */
    private static final long SPAN_MAX = 1L << 30;

    private final Disk disk;
    private final Path file;
    private final Meta meta;

    /** Each page is in the tree once, so visiting more than exist means a cycle. */
    private long pagesLeft;

    BoltReader(Disk disk, Path file) {
        this.disk = disk;
        this.file = file;
        this.meta = meta();
    }

    private record Meta(int pageSize, long root, long end, long transaction) {}

    /** Whether the file starts like a bbolt file. */
    static boolean isOne(Disk disk, Path file) {
        byte[] start = disk.read(file, 0, Bolt.PAGE_HEADER + Integer.BYTES);
        return start.length == Bolt.PAGE_HEADER + Integer.BYTES && buffer(start).getInt(Bolt.PAGE_HEADER) == Bolt.MAGIC;
    }

    /** There are two, written in turn, so that a crash leaves one whole. */
    private Meta meta() {
        return Stream.concat(
                        meta(0).stream(),
                        IntStream.of(4096, 8192, 16384, 65536, 512, 1024, 2048, 32768)
                                .boxed()
                                .flatMap(size -> meta(size).filter(found -> found.pageSize == size).stream()))
                .max(Comparator.comparingLong(Meta::transaction))
                .orElseThrow(() -> new BrokenSnapshot(file, "its first pages are damaged"));
    }

    private Optional<Meta> meta(long offset) {
        byte[] page = disk.read(file, offset, Bolt.PAGE_HEADER + Bolt.META_CHECKED + Long.BYTES);
        if (page.length < Bolt.PAGE_HEADER + Bolt.META_CHECKED + Long.BYTES) {
            return Optional.empty();
        }
        ByteBuffer in = buffer(page);
        boolean whole = in.getInt(Bolt.PAGE_HEADER) == Bolt.MAGIC
                && in.getInt(Bolt.PAGE_HEADER + 4) == Bolt.VERSION
                && in.getLong(Bolt.PAGE_HEADER + Bolt.META_CHECKED) == Bolt.checksum(in, Bolt.PAGE_HEADER);
        int pageSize = in.getInt(Bolt.PAGE_HEADER + 8);
        return whole && pageSize >= PAGE_MIN && pageSize <= PAGE_MAX
                ? Optional.of(new Meta(
                        pageSize,
                        in.getLong(Bolt.PAGE_HEADER + 16),
                        in.getLong(Bolt.PAGE_HEADER + 40),
                        in.getLong(Bolt.PAGE_HEADER + 48)))
                : Optional.empty();
    }

    /** The size of the database; a snapshot has a checksum after it. */
    long end() {
        return meta.end * meta.pageSize;
    }

    /** All keys and values of a bucket, in order; none if it does not exist. */
    void forEach(String bucket, BiConsumer<Bytes, Bytes> consumer) {
        Bytes name = Bytes.utf8(bucket);
        pagesLeft = meta.end;
        walk(page(meta.root), 0, (element, value) -> {
            if (element.isBucket() && element.key().equals(name)) {
                walkBucket(value, consumer);
            }
        });
    }

    private void walkBucket(Bytes bucket, BiConsumer<Bytes, Bytes> consumer) {
        byte[] content = bucket.array();
        long root = buffer(content).getLong(0);
        ByteBuffer first = root == 0 ? buffer(Arrays.copyOfRange(content, Bolt.BUCKET, content.length)) : page(root);
        walk(first, 0, (element, value) -> consumer.accept(element.key(), value));
    }

    private record Element(Bytes key, boolean isBucket) {}

    private void walk(ByteBuffer page, int depth, BiConsumer<Element, Bytes> consumer) {
        if (depth > DEPTH_MAX) {
            throw new BrokenSnapshot(file, "its pages go round in circles");
        }
        try {
            int flags = page.getShort(8);
            int count = page.getShort(10) & 0xffff;
            for (int i = 0; i < count; i++) {
                int at = Bolt.PAGE_HEADER + i * Bolt.ELEMENT;
                if ((flags & Bolt.LEAF) != 0) {
                    Bytes key = bytes(page, at + page.getInt(at + 4), page.getInt(at + 8));
                    Bytes value = bytes(page, at + page.getInt(at + 4) + page.getInt(at + 8), page.getInt(at + 12));
                    consumer.accept(new Element(key, (page.getInt(at) & Bolt.IS_BUCKET) != 0), value);
                } else if ((flags & Bolt.BRANCH) != 0) {
                    walk(page(page.getLong(at + 8)), depth + 1, consumer);
                } else {
                    throw new BrokenSnapshot(file, "a page has no known kind");
                }
            }
        } catch (IndexOutOfBoundsException | BufferUnderflowException | NegativeArraySizeException _) {
            throw new BrokenSnapshot(file, "a page points out of itself");
        }
    }

    private static Bytes bytes(ByteBuffer page, int from, int length) {
        byte[] bytes = new byte[Math.min(length, page.capacity() + 1)];
        page.get(from, bytes);
        return Bytes.wrap(bytes);
    }

    /** Including its overflow pages. */
    private ByteBuffer page(long id) {
        if (id < 2 || id >= meta.end || pagesLeft-- <= 0) {
            throw new BrokenSnapshot(file, "a page is missing, or there twice");
        }
        byte[] header = disk.read(file, id * meta.pageSize, Bolt.PAGE_HEADER);
        long span =
                header.length < Bolt.PAGE_HEADER ? 0 : (1 + (buffer(header).getInt(12) & 0xffffffffL)) * meta.pageSize;
        if (span == 0
                || span > SPAN_MAX
                || id * meta.pageSize + span > end()
                || buffer(header).getLong(0) != id) {
            throw new BrokenSnapshot(file, "page " + id + " is damaged");
        }
        return buffer(disk.read(file, id * meta.pageSize, (int) span));
    }

    private static ByteBuffer buffer(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
