package meridian.raft.log;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Disk;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ensures that Ratis starts from the complete log that this node wrote, or not at all.
 *
 * <p>On a graceful stop the node seals the log with the checksums of all its files, which must match at the next start.
 * Without a seal the node was killed or lost power; then each segment is scanned, a torn last write is truncated, and
 * anything else that is broken is corruption. So is a log that ends before an entry which the node has applied.
 */
public final class LogCheck {
    private static final Logger LOG = LoggerFactory.getLogger(LogCheck.class);
    private static final String OPEN_SEGMENT = "log_inprogress_";
    private static final String SEGMENT = "log_";
    private static final Pattern SEGMENT_NAME = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-(\\d+))?");

    private final Disk disk;
    private final Path files;
    private final Path seal;

    /** @param group Ratis' folder of the group */
    public LogCheck(Disk disk, Path group) {
        this.disk = disk;
        this.files = group.resolve("current");
        this.seal = group.resolve("seal");
    }

    /**
     * Throws {@link DamagedLog} unless the log continues the state up to an entry that was committed.
     * It changes no file.
     *
     * @param applied the index at which the state ends
     */
    public void requireEntries(long applied, long committed) {
        long first = Long.MAX_VALUE;
        long last = applied;
        Path end = files;
        for (Path file : disk.list(files)) {
            Matcher name = SEGMENT_NAME.matcher(name(file));
            if (name.matches()) {
                long start = Long.parseLong(name.group(1));
                first = Math.min(first, start);
                if (name.group(2) != null) {
                    last = Math.max(last, Long.parseLong(name.group(2)));
                } else if (committed > applied) {
                    end = file;
                    last = Math.max(last, start + new SegmentScan(disk.read(file)).entries() - 1);
                }
            }
        }
        if (first != Long.MAX_VALUE && first > applied + 1) {
            throw damaged(files, "the log begins at index " + first + ", but the state ends at " + applied);
        }
        if (last < committed) {
            throw damaged(end, "the log is whole only up to index " + last + ", but " + committed + " was committed");
        }
    }

    /** Throws {@link DamagedLog} if the log is corrupt. Removes the seal. */
    public void beforeStart() {
        if (disk.exists(seal)) {
            compareWithSeal();
            disk.delete(seal);
            disk.forceFolder(files.resolveSibling("."));
        } else {
            sealless().forEach(this::scan);
        }
    }

    /** Syncs the closed log, whose last truncation or write may not be on disk yet, and records its checksums. */
    public void afterStop() {
        ByteWriter out = new ByteWriter(1024);
        List<Path> all = disk.list(files);
        out.varint(all.size());
        for (Path file : all) {
            force(file);
            out.text(name(file)).varint(checksum(disk.read(file)));
        }
        out.varint(checksum(out.toArray()));
        disk.replace(seal, out.toArray());
    }

    private void compareWithSeal() {
        ByteReader in = new ByteReader(disk.read(seal));
        try {
            for (int left = in.count(); left > 0; left--) {
                Path file = files.resolve(in.text());
                long expected = in.varint();
                if (!disk.exists(file)) {
                    throw damaged(file, "it is missing");
                } else if (checksum(disk.read(file)) != expected) {
                    throw damaged(file, "it changed since the node stopped");
                }
            }
        } catch (ByteReader.Malformed e) {
            throw damaged(seal, e.getMessage());
        }
    }

    private List<Path> sealless() {
        return disk.list(files).stream()
                .filter(file -> name(file).startsWith(SEGMENT))
                .toList();
    }

    private void scan(Path segment) {
        byte[] content = disk.read(segment);
        switch (new SegmentScan(content).scan()) {
            case SegmentScan.Verdict.Whole() -> force(segment);
            case SegmentScan.Verdict.Torn(int length) -> cutOff(segment, content, length);
            case SegmentScan.Verdict.Damaged(int offset, String reason) ->
                throw damaged(segment, reason + ", at byte " + offset);
        }
    }

    /**
     * A killed process's last writes may be only in the page cache, and Ratis treats everything that it reads as
     * durable.
     */
    private void force(Path file) {
        try (Disk.Appender appender = disk.append(file)) {
            appender.force();
        }
    }

    /**
     * Removes an incomplete entry from the end of a segment. Only the segment that was being written can be torn: the others were
     * closed after their last fsync.
     */
    private void cutOff(Path segment, byte[] content, int length) {
        if (!name(segment).startsWith(OPEN_SEGMENT)) {
            throw damaged(segment, "an entry is incomplete, at byte " + length);
        }
        LOG.warn("Truncated an incomplete, unacknowledged write to {} at byte {}", segment, length);
        disk.replace(segment, Arrays.copyOf(content, length));
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    private static long checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return crc.getValue();
    }

    private static DamagedLog damaged(Path file, @Nullable String reason) {
        return new DamagedLog(file + " is damaged: " + reason);
    }
}
