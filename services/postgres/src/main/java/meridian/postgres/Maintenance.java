package meridian.postgres;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import meridian.access.Access;
import meridian.base.Formats;
import meridian.base.Ticker;
import meridian.cluster.Job;
import meridian.component.NodeContext;
import meridian.postgres.backup.Archive;
import meridian.postgres.backup.Backups;
import meridian.postgres.backup.WalArchiver;
import meridian.postgres.catalog.Catalog;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.TrialRestore;
import meridian.postgres.failover.Report;
import meridian.postgres.server.DataDirectory;
import meridian.postgres.server.PostgresException;
import meridian.postgres.server.Roles;
import meridian.postgres.server.Server;
import meridian.postgres.server.SqlSession;
import meridian.server.Refusal;
import meridian.store.log.FeatureLevel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A replica's work that must not delay a failover: roles, the WAL archive, base backups and trial restores. */
final class Maintenance implements AutoCloseable {
    static final String NO_FILES = "Backups require the files component, which is disabled.";

    private static final Logger LOG = LoggerFactory.getLogger(Maintenance.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration BACKUP_RETRY = Duration.ofSeconds(30);

    private final Instances host;
    private final NodeContext node;
    private final Catalog catalog;
    private final Database first;
    private final DataDirectory data;
    private final Supplier<Report> report;
    private final WalArchiver archiver;

    /** It stays open, so that it can restore the password that a new connection would need. */
    private final SqlSession passwords;

    private final List<Job> jobs;
    private final Map<String, String> errors = new ConcurrentSkipListMap<>();
    private volatile List<String> missing = List.of();
    private List<?> reconciled = List.of();

    /** When each action of the backup job has last failed. */
    private final Map<String, Long> failedNanos = new HashMap<>();

    Maintenance(Instances host, Database first, DataDirectory data, Supplier<Report> report) {
        this.host = host;
        this.node = host.node();
        this.catalog = host.catalog();
        this.first = first;
        this.data = data;
        this.report = report;
        this.archiver = new WalArchiver(data, node.environment());
        this.passwords = data.session("postgres", Server.QUERY_TIMEOUT);
        this.jobs = List.of(
                node.jobs()
                        .every(
                                "roles",
                                INTERVAL,
                                () -> ifPrimary().ifPresentOrElse(this::reconcileRoles, passwords::close)),
                node.jobs().every("archive", INTERVAL, this::archiveWal),
                node.jobs()
                        .every(
                                "backup",
                                INTERVAL,
                                () -> ifPrimary()
                                        .ifPresentOrElse(
                                                this::backUp,
                                                () -> errors.keySet().removeAll(failedNanos.keySet()))));
    }

    void trigger() {
        jobs.getFirst().trigger();
    }

    String error() {
        List<String> all = new ArrayList<>(errors.values());
        if (report.get().role() == Report.Role.PRIMARY
                && catalog.trialRestore(first.id()).filter(TrialRestore::failed).isPresent()) {
            all.add("The last trial restore has failed: see the log of the primary's node");
        }
        return String.join("; ", all);
    }

    /** Returns what keeps clients from using a primary that runs; empty if nothing does. */
    String damage() {
        List<String> names = missing;
        return names.isEmpty() || report.get().role() != Report.Role.PRIMARY
                ? ""
                : Formats.list(names) + " was dropped or renamed in SQL";
    }

    Duration archiveDelay() {
        return archiver.delay();
    }

    private Optional<Database> ifPrimary() {
        return catalog.current(first).filter(database -> report.get().is(Report.Role.PRIMARY, database.topology()));
    }

    private void reconcileRoles(Database database) {
        String fingerprint = "";
        try {
            Roles roles = new Roles(passwords, data.password());
            roles.restorePasswords();
            fingerprint = roles.fingerprint();
            missing = roles.missing(database.name());
        } catch (PostgresException e) {
            // A user has locked a role, or the server is restarting. Logins that are affected say so.
            LOG.debug("Failed to check the passwords of database {}; retrying", first.name(), e);
        }
        Access access = node.access().state();
        boolean allowsOwner = node.group().featureLevel() >= FeatureLevel.DATABASE_OWNERS;
        List<?> version = List.of(database.topology().epoch(), access.revision(), fingerprint, allowsOwner);
        if (!version.equals(reconciled)) {
            try (SqlSession sql = data.session("postgres", Server.QUERY_TIMEOUT)) {
                new Roles(sql, data.password()).reconcile(access, database.name(), allowsOwner);
            }
            reconciled = version;
        }
    }

    private void archiveWal() {
        Report own = report.get();
        Report.Role role = own.role();
        // The WAL of a replica without a position may be damaged.
        if (role != Report.Role.STARTING && own.position().isKnown()) {
            catalog.current(first)
                    .ifPresent(database -> attempt(
                            "archive WAL",
                            () -> archiver.run(
                                    Archive.of(node, first.id())
                                            .filter(_ -> database.spec().retentionMillis() > 0),
                                    role == Report.Role.PRIMARY)));
        }
    }

    /** Archives all earlier commits, and returns a position after them. */
    String archiveNow() {
        String lsn = Backups.switchSegment(data);
        archiver.run(Archive.of(node, first.id()), true);
        return lsn;
    }

    private void backUp(Database database) {
        if (!database.topology().target().isMetBy(report.get().caughtUp())) {
            return;
        }
        Optional<Archive> archive = Archive.of(node, first.id());
        attemptWithPause("back up", () -> {
            Refusal.unless(archive.isPresent() || database.spec().retentionMillis() == 0, REFUSED, NO_FILES);
            archive.ifPresent(found -> new Backups(
                            database, data, found, catalog, node.environment().clock())
                    .run());
        });
        attemptWithPause(
                "try a restore",
                () -> archive.ifPresent(
                        found -> new TrialRestores(host, database, data).runIfDue(found, this::archiveNow)));
    }

    private void attemptWithPause(String action, Runnable work) {
        Ticker ticker = node.environment().ticker();
        Long failed = failedNanos.get(action);
        if (failed != null && ticker.since(failed).compareTo(BACKUP_RETRY) <= 0) {
            return;
        }
        if (attempt(action, work)) {
            failedNanos.remove(action);
        } else {
            failedNanos.put(action, ticker.nanos());
        }
    }

    /** The error may name the database, so it must not reach the job, whose errors are shown without a login. */
    private boolean attempt(String action, Runnable work) {
        try {
            work.run();
            errors.remove(action);
            return true;
        } catch (PostgresException | UncheckedIOException | Refusal e) {
            if (errors.put(action, "Failed to " + action + ": " + e.getMessage()) == null
                    && !Thread.currentThread().isInterrupted()) {
                LOG.warn("Database {} failed to {}; retrying: {}", first.name(), action, e.getMessage());
            }
            return false;
        }
    }

    @Override
    public void close() {
        jobs.forEach(Job::close);
        passwords.close();
    }
}
