package meridian.postgres.server;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.postgres.failover.Position;

/**
 * The timeline history files. A promotion takes the first number for which there is no such file, so two replicas could choose the same.
 * Empty files as placeholders make it take the epoch.
 */
public final class Timelines {
    public static final String SUFFIX = ".history";

    private final Path folder;
    private final Disk disk;
    private final Shell shell;

    Timelines(Path folder, Disk disk, Shell shell) {
        this.folder = folder;
        this.disk = disk;
        this.shell = shell;
    }

    static String file(long timeline) {
        return "%08X".formatted(timeline) + SUFFIX;
    }

    /** @param name of a history file or a WAL segment */
    public static long of(String name) {
        return Long.parseLong(name, 0, 8, 16);
    }

    private LongStream all() {
        return disk.list(folder).stream()
                .map(path -> String.valueOf(path.getFileName()))
                .filter(name -> name.endsWith(SUFFIX))
                .mapToLong(Timelines::of);
    }

    long newest() {
        return all().max().orElse(1);
    }

    /** Standbys fetch the placeholders too, and need them to find the newest timeline. */
    void reserveBelow(long epoch) {
        Set<Long> existing = all().boxed().collect(Collectors.toSet());
        forEach("touch", LongStream.range(2, epoch).filter(timeline -> !existing.contains(timeline)));
    }

    void deleteAfter(long timeline) {
        forEach("rm", all().filter(each -> each > timeline));
    }

    /** A server does not start if its newest timeline has no ancestors. */
    void deleteTrailingPlaceholders() {
        deleteAfter(all().filter(timeline -> disk.size(folder.resolve(file(timeline))) > 0)
                .max()
                .orElse(1));
    }

    private void forEach(String command, LongStream timelines) {
        String[] files = timelines
                .mapToObj(timeline -> Shell.HOME + "/data/pg_wal/" + file(timeline))
                .toArray(String[]::new);
        if (files.length > 0) {
            shell.runUnconfined(command + " \"$@\"; sync $PGDATA/pg_wal", files);
        }
    }

    /** Whether WAL that ends at the position is a prefix of this timeline. */
    boolean contains(long timeline, Position position) {
        if (position.timeline() == timeline) {
            return true;
        }
        String history = Bytes.wrap(disk.read(folder.resolve(file(timeline)))).toUtf8();
        return position.lsn() <= ends(history).getOrDefault(position.timeline(), -1L);
    }

    /** Returns the LSN at which each timeline in a history file ends. */
    static Map<Long, Long> ends(String history) {
        return history.lines()
                .map(line -> line.split("\t", -1))
                .filter(words -> words.length > 1)
                .collect(Collectors.toMap(
                        words -> Long.parseLong(words[0]), words -> Position.parseLsn(words[1]), Math::min));
    }
}
