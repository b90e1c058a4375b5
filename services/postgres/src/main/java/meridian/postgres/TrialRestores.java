package meridian.postgres;

import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import meridian.base.Formats;
import meridian.component.NodeContext;
import meridian.postgres.backup.Archive;
import meridian.postgres.backup.Restore;
import meridian.postgres.catalog.Backup;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.Spec;
import meridian.postgres.catalog.TrialRestore;
import meridian.postgres.server.DataDirectory;
import meridian.postgres.server.PostgresException;
import meridian.postgres.server.Server;
import meridian.postgres.server.SqlSession;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Proves a database's backups by restoring the newest one, with all WAL since, into a scratch server on the primary's node. */
record TrialRestores(Instances host, Database database, DataDirectory data) {
    private static final Logger LOG = LoggerFactory.getLogger(TrialRestores.class);

    /** The first trial waits this long after the first backup, so that a short-lived database costs none. */
    private static final Duration FIRST_DELAY = Duration.ofMinutes(10);

    private static final String SPACE_NEEDED =
            "SELECT sum(pg_database_size(oid)) + pg_size_bytes(current_setting('max_wal_size')) FROM pg_database";

    /** Returns the folder of a replica's scratch server. */
    static Path folder(Path replica) {
        return Path.of(replica + "-trial");
    }

    /** After a failure, the base backup that it has requested is tried at once. */
    static boolean isDue(List<Backup> backups, @Nullable TrialRestore last, Duration every, long nowMillis) {
        if (every.isZero() || backups.isEmpty()) {
            return false;
        }
        if (last == null) {
            return nowMillis - backups.getFirst().finishedMillis()
                    >= Math.min(FIRST_DELAY.toMillis(), every.toMillis());
        }
        return nowMillis - last.startedMillis() >= every.toMillis()
                || (last.failed() && !last.backup().equals(backups.getLast().id()));
    }

    /** @param archiveNow archives all commits, and returns a position after them */
    void runIfDue(Archive archive, Supplier<String> archiveNow) {
        List<Backup> backups = host.catalog().backups(database.id());
        TrialRestore last = host.catalog().trialRestore(database.id()).orElse(null);
        long now = host.node().environment().clock().unixMillis();
        Duration every = host.config().restoreTestEvery();
        if (!isDue(backups, last, every, now)) {
            return;
        }
        requireSpace(host.node(), data, "; postgres.restore-test-every: 0s turns it off");
        Backup newest = backups.getLast();
        Database.Origin origin = new Database.Origin(
                database.name(),
                database.id(),
                newest,
                database.topology().epoch(),
                Map.of("recovery_target_lsn", archiveNow.get()));
        try {
            restore(origin, archive);
            host.catalog().recordTrialRestore(database, new TrialRestore(newest.id(), now, now));
        } catch (PostgresException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            LOG.error("The newest backup of database {} cannot be restored: {}", database.name(), e.getMessage());
            host.catalog()
                    .recordTrialRestore(
                            database, new TrialRestore(newest.id(), now, last == null ? 0 : last.succeededMillis()));
            // If a new base backup fails too, a third would not help at once.
            if (last == null || !last.failed() || now - last.startedMillis() >= every.toMillis()) {
                host.catalog().requestBackup(database.id());
            }
        }
    }

    /** Refuses unless the node has room for a copy of the server. */
    static void requireSpace(NodeContext node, DataDirectory data, String advice) {
        try (SqlSession sql = data.session("postgres", Server.QUERY_TIMEOUT)) {
            long needed = Long.parseLong(sql.value(SPACE_NEEDED));
            Refusal.unless(
                    needed < node.diskAlarm().reserve().spare(),
                    REFUSED,
                    "it needs " + Formats.bytes(needed) + " of free space on "
                            + node.links().self() + advice);
        }
    }

    private void restore(Database.Origin origin, Archive archive) {
        Path folder = folder(data.folder());
        try (DataDirectory scratch = host.open(database, folder)) {
            new Restore(withSmallCache(), origin, scratch, archive).run();
            scratch.shell().run("exec pg_checksums --check");
        } finally {
            DataDirectory.delete(folder, host.node().environment().disk());
        }
    }

    /** The machine's memory is meant for one server of the database. */
    private Database withSmallCache() {
        Spec spec = database.spec();
        Map<String, String> parameters = new TreeMap<>(spec.parameters());
        parameters.put("shared_buffers", "128MB");
        return database.with(
                new Spec(
                        spec.home(),
                        spec.survival(),
                        parameters,
                        spec.backupIntervalMillis(),
                        spec.retentionMillis(),
                        spec.extensions()),
                database.nodes());
    }
}
