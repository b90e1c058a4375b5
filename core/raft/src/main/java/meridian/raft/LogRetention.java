package meridian.raft;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.Disk;

/**
 * Decides how much of the log is purged once the state is durable. The last entries stay, so that a briefly absent member needs no
 * snapshot. If they are large, they stay only for a while, because they could take more space than the state itself.
 */
final class LogRetention {
    private static final long OLD_BYTES_MAX = 16L << 20;
    private static final Pattern CLOSED_SEGMENT = Pattern.compile("log_\\d+-(\\d+)");

    private final Disk disk;
    private final Path segments;
    private long durableBefore = -1;

    LogRetention(Disk disk, Path groupFolder) {
        this.disk = disk;
        this.segments = groupFolder.resolve("current");
    }

    /** Returns the last index to purge because of its size and age, or -1. An entry is old if it was durable at the previous call. */
    long expired(long durable) {
        long old = durableBefore;
        durableBefore = durable;
        SortedMap<Long, Long> bytesByLastIndex = new TreeMap<>(Comparator.reverseOrder());
        for (Path file : disk.list(segments)) {
            Matcher name = CLOSED_SEGMENT.matcher(String.valueOf(file.getFileName()));
            if (name.matches()) {
                bytesByLastIndex.put(
                        Long.parseLong(name.group(1)),
                        disk.find(file).map(Disk.Found::size).orElse(0L));
            }
        }
        long bytes = 0;
        for (Map.Entry<Long, Long> segment : bytesByLastIndex.entrySet()) {
            bytes += segment.getValue();
            if (bytes > OLD_BYTES_MAX) {
                return Math.min(old, segment.getKey());
            }
        }
        return -1;
    }
}
