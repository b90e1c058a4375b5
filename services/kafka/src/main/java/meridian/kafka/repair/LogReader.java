package meridian.kafka.repair;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.zip.CRC32C;
import meridian.base.Disk;
import meridian.kafka.repair.LogScan.Flaw;
import meridian.kafka.repair.LogScan.Kind;
import org.jspecify.annotations.Nullable;

/**
 * Checks the checksums, offsets and leader epochs of a log's batches, for one scan. Kafka's own reader is not used,
 * since it allocates whatever a damaged length says.
 */
final class LogReader {
    private static final int WINDOW_BYTES = 256 << 10;

    // These are positions in the header of a batch, in version 2 of the format.
    private static final int LENGTH = 8;
    private static final int LEADER_EPOCH = 12;
    private static final int MAGIC = 16;
    private static final int CRC = 17;
    private static final int ATTRIBUTES = 21;
    private static final int LAST_OFFSET_DELTA = 23;
    private static final int HEADER_BYTES = 61;

    private static final int OFFSET_ENTRY_BYTES = 8;
    private static final int TIME_ENTRY_BYTES = 12;

    private final LogFolder folder;
    private final Disk disk;
    private final int epochMax;
    private final IntConsumer afterRead;

    private long end;
    private int epoch = -1;
    private @Nullable Flaw afterGap;

    private record Batch(long first, long last, int epoch, long bytes) {}

    /**
     * @param epochMax no batch can have a later leader epoch. {@link Integer#MAX_VALUE} skips all checks of epochs
     * @param afterRead receives the number of bytes, and may block to limit the rate
     */
    LogReader(LogFolder folder, int epochMax, IntConsumer afterRead) {
        this.folder = folder;
        this.disk = folder.disk();
        this.epochMax = epochMax;
        this.afterRead = afterRead;
    }

    /** Reads the segment with this offset, and all later ones. */
    LogScan from(long offset) {
        NavigableSet<Long> segments = folder.segments();
        for (long segment : segments.tailSet(Objects.requireNonNullElse(segments.floor(offset), 0L), true)) {
            Flaw flaw = readSegment(segment, 0, segments.higher(segment));
            if (flaw != null) {
                return new LogScan(end, flaw, null);
            }
        }
        return new LogScan(end, null, afterGap);
    }

    /** Reads the few batches from the last index entry on. The index is only complete after an orderly stop. */
    LogScan tail() {
        NavigableSet<Long> segments = folder.segments();
        if (segments.isEmpty()) {
            return new LogScan(0, null, null);
        }
        ByteBuffer entry = lastEntry(folder.file(segments.last(), LogFolder.INDEX), OFFSET_ENTRY_BYTES);
        Flaw flaw = readSegment(segments.last(), Math.max(0, entry.getInt(Integer.BYTES)), null);
        return new LogScan(end, flaw, null);
    }

    /** Returns the leader epoch of the last valid batch that was read, or -1. */
    int lastEpoch() {
        return epoch;
    }

    /** Returns whether a file consists of valid batches, and has at least one. */
    boolean isIntact(Path file) {
        Window window = new Window(file);
        long position = 0;
        for (Batch batch = window.batchAt(0); batch != null; batch = window.batchAt(position)) {
            position += batch.bytes;
        }
        return position > 0 && position == window.size;
    }

    /** @param next the base offset of the following segment, if there is one */
    private @Nullable Flaw readSegment(long segment, long start, @Nullable Long next) {
        end = segment;
        afterGap = null;
        Path file = folder.file(segment, LogFolder.LOG);
        if (!disk.exists(file)) {
            return new Flaw(next == null ? Kind.TORN : Kind.WRONG, segment, 0, "the file is missing");
        }
        Window window = new Window(file);
        long limit = next != null ? next : segment + Integer.MAX_VALUE + 1;
        long previous = start;
        for (long position = start; position < window.size; ) {
            Batch batch = window.batchAt(position);
            if (batch == null) {
                boolean continues = next != null || window.batchAt(position + window.bytesAt(position)) != null;
                return new Flaw(continues ? Kind.UNREADABLE : Kind.TORN, segment, position, "a batch is unreadable");
            }
            if (batch.first < end && afterGap != null) {
                return afterGap;
            }
            Flaw ofOffset = new Flaw(Kind.WRONG, segment, position, "a batch has a wrong offset");
            if (batch.first < end || batch.first >= limit || batch.last >= limit) {
                return ofOffset;
            }
            if (epochMax != Integer.MAX_VALUE && (batch.epoch > epochMax || batch.epoch < epoch)) {
                // If two epochs are out of order, either may be the wrong one.
                long wrong = batch.epoch > epochMax ? position : previous;
                return new Flaw(Kind.WRONG, segment, wrong, "a batch has a wrong leader epoch");
            }
            afterGap = batch.first > end ? ofOffset : null;
            end = batch.last + 1;
            epoch = batch.epoch;
            previous = position;
            position += batch.bytes;
        }
        if (next != null && indexedEnd(segment) > end) {
            return new Flaw(Kind.UNREADABLE, segment, window.size, "batches are missing");
        }
        return null;
    }

    /** The time index of a closed segment ends with its newest message, and so shows that the segment was longer. */
    private long indexedEnd(long segment) {
        ByteBuffer entry = lastEntry(folder.file(segment, LogFolder.TIME_INDEX), TIME_ENTRY_BYTES);
        return entry.getLong(0) > 0 ? segment + entry.getInt(Long.BYTES) + 1 : segment;
    }

    /** Returns zeros if the index has no entry. */
    private ByteBuffer lastEntry(Path index, int bytes) {
        long entries = disk.exists(index) ? disk.size(index) / bytes : 0;
        ByteBuffer entry = ByteBuffer.allocate(bytes);
        return entries == 0 ? entry : entry.put(disk.read(index, (entries - 1) * bytes, bytes));
    }

    /** Reads a file in large pieces. */
    private final class Window {
        private final Path file;
        private final long size;
        private long start;
        private byte[] bytes = new byte[0];

        Window(Path file) {
            this.file = file;
            this.size = disk.size(file);
        }

        /** Returns zeros for bytes beyond the end of the file. */
        private ByteBuffer read(long position, int length) {
            if (position < start || position + length > start + bytes.length) {
                start = position;
                bytes = disk.read(file, position, Math.clamp(size - position, 0, WINDOW_BYTES));
                afterRead.accept(bytes.length);
            }
            return position + length > start + bytes.length
                    ? ByteBuffer.allocate(length)
                    : ByteBuffer.wrap(bytes, (int) (position - start), length).slice();
        }

        /** Returns the size that the batch at this position claims to have. */
        long bytesAt(long position) {
            return LEADER_EPOCH
                    + Integer.toUnsignedLong(read(position, LEADER_EPOCH).getInt(LENGTH));
        }

        /** Returns null unless a whole batch with a correct checksum begins there. */
        @Nullable
        Batch batchAt(long position) {
            if (position + HEADER_BYTES > size) {
                return null;
            }
            ByteBuffer header = read(position, HEADER_BYTES);
            long length = bytesAt(position);
            if (header.get(MAGIC) != 2 || length < HEADER_BYTES || position + length > size) {
                return null;
            }
            CRC32C crc = new CRC32C();
            for (long done = ATTRIBUTES; done < length; done += WINDOW_BYTES) {
                crc.update(read(position + done, (int) Math.min(WINDOW_BYTES, length - done)));
            }
            long first = header.getLong(0);
            return (int) crc.getValue() == header.getInt(CRC)
                    ? new Batch(first, first + header.getInt(LAST_OFFSET_DELTA), header.getInt(LEADER_EPOCH), length)
                    : null;
        }
    }
}
