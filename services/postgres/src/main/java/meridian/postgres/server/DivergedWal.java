package meridian.postgres.server;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import meridian.base.Disk;

/** Keeps the WAL that the primary lacks before a replica is rewound or replaced. After damage it may be the only copy of a commit. */
public record DivergedWal(DataDirectory data, Disk disk) {
    private static final int SETS_KEPT = 3;
    private static final int DAYS_KEPT = 7;

    /** The offset of a page's own LSN in its header. */
    private static final int PAGE_ADDRESS = 8;

    /** Copies the segments to {@code diverged/EPOCH}, and returns their number. The server must be stopped. */
    public int keep(long epoch) {
        String history;
        try (SqlSession primary = data.primarySession(Server.QUERY_TIMEOUT)) {
            history = primary.value("SELECT pg_read_file('pg_wal/" + Timelines.file(epoch) + "')");
        }
        List<String> written = disk.list(data.walFolder()).stream()
                .map(file -> String.valueOf(file.getFileName()))
                .filter(name -> Segments.isName(name) && isWritten(name))
                .toList();
        List<String> diverged = select(written, epoch, Timelines.ends(history));
        if (!diverged.isEmpty()) {
            data.shell().runUnconfined("""
                    folder=$HOME/diverged/%08X; mkdir -p $folder; cd $PGDATA/pg_wal
                    for segment; do gzip -1 <$segment >$folder/$segment.gz; done
                    sync $folder/* $folder $folder/.. $HOME
                    ls -d $HOME/diverged/* | head -n -%d | xargs rm -rf""".formatted(epoch, SETS_KEPT), diverged.toArray(String[]::new));
        }
        return diverged.size();
    }

    /** A recycled segment has a new name, but still its old content. */
    private boolean isWritten(String segment) {
        byte[] address = disk.read(data.walFolder().resolve(segment), PAGE_ADDRESS, Long.BYTES);
        return address.length == Long.BYTES
                && ByteBuffer.wrap(address).order(ByteOrder.nativeOrder()).getLong() == Segments.start(segment);
    }

    /**
     * Returns the segments from the point on at which a replica's history leaves the primary's.
     *
     * @param ends the LSN at which each ancestor of the primary's timeline ends
     */
    static List<String> select(List<String> segments, long epoch, Map<Long, Long> ends) {
        long common = segments.stream()
                .mapToLong(Timelines::of)
                .filter(timeline -> timeline == epoch || ends.containsKey(timeline))
                .max()
                .orElse(0);
        long fork = ends.getOrDefault(common, Long.MAX_VALUE);
        return segments.stream()
                .filter(name -> Timelines.of(name) > common
                        || (Timelines.of(name) == common && Segments.start(name) + Segments.BYTES > fork))
                .toList();
    }

    public void expire() {
        if (disk.exists(data.folder().resolve("diverged"))) {
            data.shell()
                    .runUnconfined(
                            "exec find $HOME/diverged -mindepth 1 -maxdepth 1 -mtime +$1 -exec rm -rf {} +",
                            Integer.toString(DAYS_KEPT - 1));
        }
    }
}
