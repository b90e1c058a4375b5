package meridian.telemetry.ingest;

import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import meridian.base.ByteReader;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.server.Refusal;
import meridian.telemetry.api.Payload;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A durable queue of one application's payloads, in segment files. Any thread may append, and one reads.
 *
 * <p>Each instance writes a new <em>stream</em>, whose segments are numbered. So a payload has a position that is never used again, and no
 * file is appended to after a crash. A record is its length, its checksum and the encrypted payload.
 */
public final class Spool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Spool.class);
    private static final long SEGMENT_BYTES = 8 << 20;
    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    /** No segment has this many records, since each has a header. */
    private static final long POSITIONS_PER_SEGMENT = 1 << 20;

    private static final Pattern FILE_NAME = Pattern.compile("(\\w+)-(\\d{12})");

    private final Disk disk;
    private final Encryption encryption;
    private final Path folder;
    private final String stream;
    private final Deque<Segment> sealed = new ArrayDeque<>();
    private final AtomicLong bytes = new AtomicLong();
    private @Nullable OpenSegment open;
    private long segments;
    private boolean closed;

    public record Segment(String stream, long number, long bytes) {

        /** Returns the position within the stream of the payload with this index. */
        public long position(int index) {
            return number * POSITIONS_PER_SEGMENT + index;
        }
    }

    private final class OpenSegment {
        final long number = segments++;
        final Disk.Appender file = disk.create(pathOf(stream, number));
        long written;
        long forced;
    }

    /** @param stream sorts after those of earlier instances, as far as the clock allows */
    Spool(Disk disk, Encryption encryption, Path folder, String stream) {
        this.disk = disk;
        this.encryption = encryption;
        this.folder = folder;
        this.stream = stream;
        for (Path file : disk.list(folder)) {
            Matcher name = FILE_NAME.matcher(String.valueOf(file.getFileName()));
            if (name.matches()) {
                sealed.add(new Segment(name.group(1), Long.parseLong(name.group(2)), disk.size(file)));
                bytes.addAndGet(sealed.getLast().bytes);
            }
        }
    }

    private Path pathOf(String ofStream, long number) {
        return folder.resolve(String.format(Locale.ROOT, "%s-%012d", ofStream, number));
    }

    long bytes() {
        return bytes.get();
    }

    /** Returns when the payload is on the disk. Concurrent calls share an fsync. */
    void append(Payload payload) {
        byte[] record = encryption.encrypt(payload.encode());
        OpenSegment segment;
        long end;
        synchronized (this) {
            segment = writable();
            end = segment.written += HEADER_BYTES + record.length;
            bytes.addAndGet(HEADER_BYTES + record.length);
            sealOnError(() -> {
                segment.file.write(ByteBuffer.allocate(HEADER_BYTES)
                        .putInt(record.length)
                        .putInt(checksum(record))
                        .array());
                segment.file.write(record);
            });
        }
        synchronized (this) {
            if (segment.forced < end) {
                force();
            }
            if (segment.forced < end) {
                throw new UncheckedIOException(new IOException("another write to the same file has failed"));
            }
        }
    }

    private OpenSegment writable() {
        if (closed) {
            throw new Refusal(UNAVAILABLE, "The node is stopping.");
        }
        if (open != null && open.written >= SEGMENT_BYTES) {
            force();
            seal();
        }
        if (open == null) {
            disk.createFolders(folder);
            open = new OpenSegment();
            sealOnError(() -> disk.forceFolder(folder));
        }
        return open;
    }

    /** A reader stops at an incomplete record, so none may follow it. */
    private void sealOnError(Runnable write) {
        try {
            write.run();
        } catch (UncheckedIOException e) {
            seal();
            throw e;
        }
    }

    private void force() {
        if (open != null && open.forced < open.written) {
            sealOnError(open.file::force);
            open.forced = open.written;
        }
    }

    private void seal() {
        OpenSegment last = open;
        if (last != null) {
            open = null;
            sealed.add(new Segment(stream, last.number, last.written));
            last.file.close();
        }
    }

    /** Returns the oldest segment. The one that is being written counts only if asked for, and is then ended. */
    synchronized Optional<Segment> oldest(boolean alsoOpen) {
        if (sealed.isEmpty() && alsoOpen) {
            force();
            seal();
        }
        return Optional.ofNullable(sealed.peekFirst());
    }

    /** Reads one payload at a time, up to the first record that a crash has left incomplete. */
    public Iterable<Payload> read(Segment segment) {
        Path file = pathOf(segment.stream, segment.number);
        AtomicLong offset = new AtomicLong();
        Iterator<Payload> payloads = Stream.generate(() -> next(file, offset))
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .iterator();
        return () -> payloads;
    }

    private Optional<Payload> next(Path file, AtomicLong offset) {
        long left = disk.size(file) - offset.get();
        if (left > HEADER_BYTES) {
            ByteBuffer header = ByteBuffer.wrap(disk.read(file, offset.get(), HEADER_BYTES));
            int length = Math.clamp(header.getInt(), 1, (int) (left - HEADER_BYTES));
            byte[] record = disk.read(file, offset.getAndAdd(HEADER_BYTES + length) + HEADER_BYTES, length);
            if (checksum(record) == header.getInt()) {
                return Optional.of(Payload.decode(new ByteReader(encryption.decrypt(record))));
            }
        }
        if (left > 0) {
            LOG.warn("Skipped the last {} bytes of {}, which are incomplete or damaged", left, file);
        }
        return Optional.empty();
    }

    private static int checksum(byte[] record) {
        CRC32C checksum = new CRC32C();
        checksum.update(record);
        return (int) checksum.getValue();
    }

    synchronized void delete(Segment segment) {
        disk.delete(pathOf(segment.stream, segment.number));
        sealed.remove(segment);
        bytes.addAndGet(-segment.bytes);
    }

    @Override
    public synchronized void close() {
        closed = true;
        seal();
    }
}
