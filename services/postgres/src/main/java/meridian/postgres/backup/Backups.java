package meridian.postgres.backup;

import java.io.IOException;
import java.io.InputStream;
import java.util.Comparator;
import java.util.List;
import meridian.base.Clock;
import meridian.postgres.catalog.Backup;
import meridian.postgres.catalog.Catalog;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.Spec;
import meridian.postgres.server.DataDirectory;
import meridian.postgres.server.Server;
import meridian.postgres.server.SqlSession;

/** Takes and expires the base backups of a database, on the node of its primary. */
public record Backups(Database database, DataDirectory data, Archive archive, Catalog catalog, Clock clock) {
    private static final int PART_BYTES = 8 << 20;

    public void run() {
        Spec spec = database.spec();
        List<Backup> all = catalog.backups(database.id());
        long request = catalog.lastBackupRequest(database.id());
        boolean due = all.isEmpty()
                || all.getLast().request() < request
                || clock.unixMillis() - all.getLast().finishedMillis() >= spec.backupIntervalMillis();
        List<Backup> expired = expired(all, spec.retentionMillis(), clock.unixMillis());
        if (!expired.isEmpty() && !catalog.isRestoreSource(database.id())) {
            expired.forEach(backup -> catalog.removeBackup(database.id(), backup));
            deleteUnused();
        }
        if (due && spec.retentionMillis() > 0) {
            deleteUnused();
            catalog.addBackup(database, take(request));
        }
    }

    /** The start of the retention period needs the newest backup before it. */
    static List<Backup> expired(List<Backup> all, long retentionMillis, long now) {
        int old = (int) all.stream()
                .takeWhile(backup -> backup.finishedMillis() <= now - retentionMillis)
                .count();
        return retentionMillis == 0 ? all : all.subList(0, Math.max(0, old - 1));
    }

    /** Leaves what a later primary has written. */
    private void deleteUnused() {
        List<Backup> kept = catalog.backups(database.id());
        String laterEpochs = "%08X".formatted(database.topology().epoch() + 1);
        archive.list(Archive.BASE).stream()
                .filter(id -> id.compareTo(laterEpochs) < 0
                        && kept.stream().map(Backup::id).noneMatch(id::equals))
                .forEach(id -> archive.deleteAll(Archive.BASE + id + "/"));
        archive.deleteBefore(
                Archive.WAL,
                kept.stream()
                        .map(Backup::firstSegment)
                        .min(Comparator.naturalOrder())
                        .orElse(laterEpochs));
    }

    private Backup take(long request) {
        String id = "%08X-%d".formatted(database.topology().epoch(), clock.unixMillis());
        try (SqlSession sql = data.session("postgres", Server.QUERY_TIMEOUT)) {
            String firstSegment = sql.value("SELECT pg_walfile_name(pg_current_wal_insert_lsn())");
            long bytes = data.shell()
                    .pipe(
                            process -> upload(id, process.getInputStream()),
                            "exec nice pg_basebackup --dbname \"$1\" --pgdata - --format tar --compress 1 --wal-method none --checkpoint fast --no-manifest",
                            DataDirectory.LOCAL);
            long finished = Long.parseLong(sql.value("SELECT ceil(extract(epoch FROM clock_timestamp()) * 1000)"));
            // From here on every later primary has the backup's WAL.
            commit(sql);
            return new Backup(id, request, finished, firstSegment, (int) Math.ceilDiv(bytes, PART_BYTES), bytes);
        }
    }

    private long upload(String id, InputStream tar) throws IOException {
        long bytes = 0;
        for (byte[] part = tar.readNBytes(PART_BYTES); part.length > 0; part = tar.readNBytes(PART_BYTES)) {
            archive.put(Archive.part(id, (int) (bytes / PART_BYTES)), part);
            bytes += part.length;
        }
        return bytes;
    }

    private static String commit(SqlSession sql) {
        return sql.value("SET LOCAL synchronous_commit = on; SELECT pg_logical_emit_message(true, 'meridian', '')");
    }

    /** Completes the current segment with a commit, since a recovery stops at the first commit after its target. Returns that position. */
    public static String switchSegment(DataDirectory data) {
        try (SqlSession sql = data.session("postgres", Server.QUERY_TIMEOUT)) {
            String lsn = commit(sql);
            sql.rows("SELECT pg_switch_wal()");
            return lsn;
        }
    }
}
