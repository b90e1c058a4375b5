package meridian.postgres.backup;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.ByteArrayInputStream;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.component.BackupSource;
import meridian.component.Buckets;
import meridian.component.NodeContext;
import meridian.component.ObjectSource;
import meridian.postgres.catalog.Backup;
import meridian.postgres.failover.Position;
import meridian.postgres.server.Segments;
import meridian.postgres.server.Timelines;
import meridian.server.Refusal;

/** A database's objects in the system bucket: {@code base/BACKUP/PART}, {@code wal/SEGMENT} and {@code history/FILE}, all in gzip's format. */
public record Archive(Buckets buckets, ObjectSource objects, String database) {
    static final String BASE = "base/";
    static final String WAL = "wal/";
    static final String HISTORY = "history/";

    private static final int PAGE = 1000;
    private static final int RECORD_BYTES = 1 << 20;

    /** Empty on a node without files. */
    public static Optional<Archive> of(NodeContext node, String database) {
        return node.services()
                .find(Buckets.class)
                .map(buckets -> new Archive(buckets, node.services().use(ObjectSource.class), database));
    }

    /** @param file in {@code pg_wal} */
    static String nameOf(String file) {
        return (file.endsWith(Timelines.SUFFIX) ? HISTORY : WAL) + file;
    }

    static String part(String backup, int number) {
        return BASE + backup + "/%06d".formatted(number);
    }

    private String key(String name) {
        return "postgres/" + database + "/" + name;
    }

    void put(String name, byte[] content) {
        buckets.create(Buckets.SYSTEM);
        buckets.put(Buckets.SYSTEM, key(name), new ByteArrayInputStream(content), content.length);
    }

    boolean has(String name) {
        return !buckets.list(Buckets.SYSTEM, key(name), "", 1).isEmpty();
    }

    Optional<byte[]> get(String name) {
        objects.catchUp();
        return objects.find(Buckets.SYSTEM, key(name))
                .map(found -> found.content().read(0, Math.toIntExact(found.size())));
    }

    /** The names directly within a folder. */
    List<String> list(String folder) {
        return buckets.list(Buckets.SYSTEM, key(folder), "/", Integer.MAX_VALUE).stream()
                .map(each -> each.substring(key(folder).length()).replace("/", ""))
                .toList();
    }

    /** Writes the files that a recovery from the base backup up to an LSN needs: for each its name, its content and an empty record. */
    public void export(Backup backup, String lsn, BackupSource.Records out) {
        List<String> segments = list(WAL).stream()
                .filter(file -> file.compareTo(backup.firstSegment()) >= 0)
                .toList();
        Set<Long> numbers = segments.stream().map(Archive::segmentNumber).collect(Collectors.toSet());
        long last = Position.parseLsn(lsn) / Segments.BYTES;
        // After a failover a standby uploads the missing segments only later.
        Refusal.unless(
                LongStream.rangeClosed(segmentNumber(backup.firstSegment()), last)
                        .allMatch(numbers::contains),
                REFUSED,
                "The WAL archive of " + database + " has a gap.");
        objects.catchUp();
        Stream.of(
                        IntStream.range(0, backup.parts()).mapToObj(number -> part(backup.id(), number)),
                        list(HISTORY).stream().map(HISTORY::concat),
                        segments.stream().map(WAL::concat))
                .flatMap(names -> names)
                .forEach(name -> out.writeImmutable(identity(name), file -> export(name, file)));
    }

    /** The name is not enough: after all machines were reverted, other WAL is written under the same names. */
    private String identity(String name) {
        return key(name) + " "
                + objects.find(Buckets.SYSTEM, key(name))
                        .orElseThrow(() -> expired(name))
                        .etag();
    }

    private Refusal expired(String name) {
        return new Refusal(REFUSED, key(name) + " expired during the backup.");
    }

    private static long segmentNumber(String file) {
        return Segments.start(file) / Segments.BYTES;
    }

    private void export(String name, BackupSource.Records out) {
        byte[] content = get(name).orElseThrow(() -> expired(name));
        out.write(Bytes.utf8(name).array());
        for (int at = 0; at < content.length; at += RECORD_BYTES) {
            out.write(Arrays.copyOfRange(content, at, Math.min(content.length, at + RECORD_BYTES)));
        }
        out.writeEmpty();
    }

    /** Adds the files of an {@link #export}. */
    public void load(Iterator<byte[]> records) {
        while (records.hasNext()) {
            String name = Bytes.wrap(records.next()).toUtf8();
            ByteWriter content = new ByteWriter(RECORD_BYTES);
            BackupSource.untilEmpty(records).forEach(content::raw);
            put(name, content.toArray());
        }
    }

    public void deleteAll(String folder) {
        deleteBefore(folder, "~");
    }

    void deleteBefore(String folder, String end) {
        List<String> page;
        do {
            page = buckets.list(Buckets.SYSTEM, key(folder), "", PAGE).stream()
                    .filter(each -> each.compareTo(key(folder + end)) < 0)
                    .toList();
            page.forEach(each -> buckets.delete(Buckets.SYSTEM, each));
        } while (page.size() == PAGE);
    }
}
