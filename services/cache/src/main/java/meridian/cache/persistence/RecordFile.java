package meridian.cache.persistence;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import meridian.base.ByteReader;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.base.ProgressMark;
import meridian.base.Randomness;

/**
 * A file of encrypted records, each after its length and checksum. It begins with a version and a random marker, which
 * is repeated after each fsync. So an invalid record before a marker is corruption, and any other is a torn tail.
 */
record RecordFile(Disk disk, Encryption encryption, Path path) {
    private static final long VERSION = 1;
    private static final int HEADER = 2 * Long.BYTES;
    private static final int READ_AHEAD = 64 << 10;

    RecordFile withSuffix(String suffix) {
        return new RecordFile(disk, encryption, path.resolveSibling(path.getFileName() + suffix));
    }

    Path folder() {
        return Objects.requireNonNull(path.getParent());
    }

    Writer create(Randomness randomness) {
        disk.createFolders(folder());
        // Negative, unlike a record's length.
        long marker = randomness.nextLong() | Long.MIN_VALUE;
        Disk.Appender out = disk.create(path);
        disk.hide(path);
        out.write(pair(VERSION, marker));
        return new Writer(out, marker, HEADER);
    }

    Reader open() {
        return new Reader();
    }

    private static byte[] pair(long first, long second) {
        return ByteBuffer.allocate(HEADER).putLong(first).putLong(second).array();
    }

    /** @param context binds a record to its file and offset */
    private static int checksum(byte[] context, byte[] stored) {
        CRC32C sum = new CRC32C();
        sum.update(context);
        sum.update(stored);
        return (int) sum.getValue();
    }

    final class Writer implements AutoCloseable {
        private static final int WRITE_MAX = 1 << 20;

        private final Disk.Appender out;
        private final long marker;
        private long size;
        private long synced;

        private Writer(Disk.Appender out, long marker, long size) {
            this.out = out;
            this.marker = marker;
            this.size = size;
        }

        void write(byte[] record) {
            byte[] context = pair(marker, size);
            byte[] stored = encryption.encrypt(record, context);
            int first = Math.min(stored.length, WRITE_MAX);
            out.write(ByteBuffer.allocate(Long.BYTES + first)
                    .putInt(stored.length)
                    .putInt(checksum(context, stored))
                    .put(stored, 0, first)
                    .array());
            // The JDK keeps a direct buffer as large as a thread's largest write.
            for (int at = first; at < stored.length; at += WRITE_MAX) {
                out.write(Arrays.copyOfRange(stored, at, Math.min(stored.length, at + WRITE_MAX)));
            }
            size += Long.BYTES + stored.length;
        }

        void sync() {
            if (unsynced() > 0) {
                out.force();
                out.write(ByteBuffer.allocate(Long.BYTES).putLong(marker).array());
                size += Long.BYTES;
                synced = size;
            }
        }

        /** Records what the last {@link #sync} has made durable, which excludes the marker after it. */
        void advance(ProgressMark mark) {
            mark.advance(marker, synced - Long.BYTES);
        }

        long size() {
            return size;
        }

        long unsynced() {
            return size - synced;
        }

        @Override
        public void close() {
            out.close();
        }
    }

    /** Throws {@link ByteReader.Malformed} for corruption. */
    final class Reader {
        private final long size = disk.size(path);
        private final long marker;
        private ByteBuffer window = ByteBuffer.allocate(0);
        private long windowStart;
        private long offset = HEADER;

        private Reader() {
            if (size < HEADER || at(0, Long.BYTES).getLong() != VERSION) {
                throw new ByteReader.Malformed("its header is unknown");
            }
            marker = at(Long.BYTES, Long.BYTES).getLong();
        }

        private ByteBuffer at(long from, int length) {
            if (from < windowStart || from + length > windowStart + window.limit()) {
                window = ByteBuffer.wrap(disk.read(path, from, READ_AHEAD));
                windowStart = from;
            }
            return window.position((int) (from - windowStart));
        }

        private boolean isMarker(long from) {
            return from + Long.BYTES <= size && at(from, Long.BYTES).getLong() == marker;
        }

        /** Empty at the end of the file, and at a torn tail. */
        Optional<byte[]> next() {
            while (isMarker(offset)) {
                offset += Long.BYTES;
            }
            long start = offset + Long.BYTES;
            long head = start > size ? 0 : at(offset, Long.BYTES).getLong();
            int length = (int) (head >> Integer.SIZE);
            byte[] context = pair(marker, offset);
            if (length > 0 && start + length <= size && hasChecksum(context, start, length, (int) head)) {
                ByteBuffer stored = ByteBuffer.allocate(length);
                read(start, length, stored::put);
                offset = start + length;
                return Optional.of(encryption.decrypt(stored.array(), context));
            }
            if (LongStream.range(offset, size).anyMatch(this::isMarker)) {
                throw new ByteReader.Malformed("the checksum at offset " + offset + " is wrong");
            }
            return Optional.empty();
        }

        /** Before the record is allocated, since its length may be corrupt. */
        private boolean hasChecksum(byte[] context, long start, int length, int expected) {
            CRC32C sum = new CRC32C();
            sum.update(context);
            read(start, length, sum::update);
            return (int) sum.getValue() == expected;
        }

        private void read(long start, int length, Consumer<ByteBuffer> to) {
            for (long done = 0; done < length; done += READ_AHEAD) {
                int piece = (int) Math.min(READ_AHEAD, length - done);
                to.accept(at(start + done, piece).slice().limit(piece));
            }
        }

        /** Returns the random number that identifies the file. */
        long marker() {
            return marker;
        }

        long offset() {
            return offset;
        }

        /** Cuts off what has not been read, and continues the file. */
        Writer append() {
            disk.truncate(path, offset);
            return new Writer(disk.append(path), marker, offset);
        }
    }
}
