package meridian.postgres;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import meridian.base.Ticker;
import meridian.cluster.Job;
import meridian.postgres.catalog.Database;
import meridian.postgres.failover.Position;
import meridian.postgres.failover.Replica;
import meridian.postgres.failover.Report;
import meridian.postgres.server.DataDirectory;
import meridian.postgres.server.DivergedWal;
import meridian.postgres.server.PostgresException;
import meridian.postgres.verify.Corruption;
import meridian.postgres.verify.Verifier;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides when a replica's files are checked, and remembers the result. */
final class Integrity implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Integrity.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);
    private static final Duration SIZES_INTERVAL = Duration.ofMinutes(5);

    /** Users can forge the log lines that ask for a check, and a damaged replica is checked again to notice a repair. */
    private static final Duration PAGES_INTERVAL_MIN = Duration.ofMinutes(1);

    /** How long pages are read while clients wait. */
    private static final Duration BEFORE_SERVING = Duration.ofMillis(250);

    /** The same for files that this node has not checked since it has started or copied them. */
    private static final Duration BEFORE_FIRST_SERVING = Duration.ofSeconds(5);

    /** If one replica agrees, clients wait this long for another that is behind, and may know of missing pages. */
    private static final Duration UNDECIDED_MAX = Duration.ofSeconds(30);

    private static final Duration BEFORE_SWITCHOVER = Duration.ofSeconds(10);
    private static final long BYTES_PER_SECOND = 32 << 20;

    private final Instances host;
    private final Ticker ticker;
    private final Database first;
    private final DataDirectory data;
    private final Supplier<Report> report;
    private final Verifier verifier;
    private final Job job;
    private volatile @Nullable Corruption corruption;
    private volatile boolean suspected;
    private volatile OptionalLong pagesChecked = OptionalLong.empty();
    private long sizesChecked;

    /** The epoch in which the server is being checked before it serves; 0 at other times. */
    private volatile long checkingEpoch;

    private OptionalLong undecidedSince = OptionalLong.empty();

    /** The replicas whose pages the operator has given up in favor of this one. */
    private volatile Set<Replica> overruled = Set.of();

    Integrity(Instances host, Database first, DataDirectory data, Supplier<Report> report) {
        this.host = host;
        this.ticker = host.node().environment().ticker();
        this.first = first;
        this.data = data;
        this.report = report;
        this.verifier = new Verifier(data, host.node().environment().disk());
        this.job = host.node().jobs().every("verify", POLL_INTERVAL, this::checkIfDue);
    }

    Optional<Corruption> corruption() {
        return Optional.ofNullable(corruption);
    }

    /** Notes that the files are a new copy. It has all the damage of its source, so it is checked at once. */
    void replaced() {
        corruption = null;
        pagesChecked = OptionalLong.empty();
    }

    /** Forgets the damage, and no longer compares the files with those of the other damaged replicas. */
    void acceptLoss(Database database) {
        overruled = new Health(database, host.peers().survey(database)).incomplete();
        corruption = null;
    }

    void beforeStart() {
        undecidedSince = OptionalLong.empty();
        verifier.beforeRecovery();
    }

    /** Asks for a check of all pages, because the server has logged a failed read. */
    void suspect() {
        suspected = true;
        job.trigger();
    }

    /**
     * Checks as much as it can quickly, before a server that has started or was promoted gets clients.
     *
     * @return false if pages may be missing. Clients have to wait, and the check has to be repeated
     */
    boolean checkBeforeServing(Database database, boolean primary) {
        checkingEpoch = database.topology().epoch();
        try {
            Verifier.Result result =
                    check(database, within(pagesChecked.isEmpty() ? BEFORE_FIRST_SERVING : BEFORE_SERVING), primary);
            result.missing().ifPresent(this::found);
            if (!result.unconfirmed().isEmpty()) {
                suspect();
            }
            if (result.undecided()) {
                undecidedSince = OptionalLong.of(undecidedSince.orElse(ticker.nanos()));
                if (result.peers() == 0
                        || ticker.since(undecidedSince.getAsLong()).compareTo(UNDECIDED_MAX) < 0) {
                    return false;
                }
                suspect();
            }
        } catch (PostgresException | UncheckedIOException e) {
            // A database's admins can make the check fail, and that must not keep the server from serving.
            LOG.warn("Failed to check the files of database {} before it serves: {}", first.name(), e.getMessage());
            suspect();
        } finally {
            checkingEpoch = 0;
        }
        undecidedSince = OptionalLong.empty();
        return true;
    }

    /** Returns why a standby should not become the primary; empty if there is no reason. */
    String checkBeforeSwitchover(Database database) {
        Verifier.Result result = check(database, within(BEFORE_SWITCHOVER), true);
        result.missing().or(() -> verifier.confirm(result.unconfirmed(), false)).ifPresent(this::found);
        return corruption().map(Corruption::reason).orElse("");
    }

    Verifier.Answer answer(Verifier.Question question) {
        Refusal.unless(data.identity().isPresent(), REFUSED, "the replica has no data");
        return verifier.answer(question, position());
    }

    /** A replica has no role before its own check has ended, and that check may be waiting for the one that asks. */
    private Position position() {
        long epoch = checkingEpoch;
        if (epoch != 0) {
            try {
                return new Position(epoch, verifier.lsn());
            } catch (PostgresException _) {
                return Position.UNKNOWN;
            }
        }
        Report own = report.get();
        return isServing(own) ? own.position() : Position.UNKNOWN;
    }

    private static boolean isServing(Report report) {
        return report.role() == Report.Role.PRIMARY || report.role() == Report.Role.STANDBY;
    }

    private Verifier.Result check(Database database, LongPredicate proceed, boolean urgent) {
        return verifier.check(database.topology().epoch(), proceed, urgent, question -> compare(database, question));
    }

    private Map<String, Verifier.Answer> compare(Database database, Verifier.Question question) {
        Set<String> ignored = new HashSet<>();
        if (!overruled.isEmpty()) {
            Map<String, InstanceStatus> statuses = host.peers().survey(database);
            for (Replica replica : overruled) {
                InstanceStatus now = statuses.get(replica.node());
                if (now == null || replica.equals(now.report().replica())) {
                    ignored.add(replica.node());
                }
            }
        }
        Map<String, Verifier.Answer> answers = host.peers().compare(database, question);
        answers.keySet().removeAll(ignored);
        return answers;
    }

    private LongPredicate within(Duration limit) {
        long start = ticker.nanos();
        return _ -> ticker.since(start).compareTo(limit) < 0;
    }

    private LongPredicate throttled() {
        long start = ticker.nanos();
        return bytes -> {
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(bytes / BYTES_PER_SECOND) - (ticker.nanos() - start));
            return !Thread.currentThread().isInterrupted();
        };
    }

    private boolean arePagesDue() {
        Duration every = host.config().verifyEvery();
        boolean urgent = suspected || corruption != null;
        if (!urgent && every.isZero()) {
            return false;
        }
        return pagesChecked.isEmpty()
                || ticker.since(pagesChecked.getAsLong()).compareTo(urgent ? PAGES_INTERVAL_MIN : every) >= 0;
    }

    /** The error may name the database, so it must not reach the job, whose errors are shown without a login. */
    private void checkIfDue() {
        Report before = report.get();
        Optional<Database> database = host.catalog().current(first);
        if (database.isEmpty()
                || !isServing(before)
                || before.epoch() != database.get().topology().epoch()) {
            return;
        }
        try {
            if (arePagesDue()) {
                checkPages(database.get(), before);
                new DivergedWal(data, host.node().environment().disk()).expire();
            } else if (!host.config().verifyEvery().isZero()
                    && ticker.since(sizesChecked).compareTo(SIZES_INTERVAL) >= 0) {
                sizesChecked = ticker.nanos();
                Optional<Corruption> missing =
                        check(database.get(), _ -> false, false).missing();
                if (isUnchangedSince(before)) {
                    missing.ifPresent(this::found);
                }
            }
        } catch (PostgresException | UncheckedIOException e) {
            if (isUnchangedSince(before) && !Thread.currentThread().isInterrupted()) {
                LOG.warn("Failed to check the files of database {}; retrying: {}", first.name(), e.getMessage());
            }
        }
    }

    private void checkPages(Database database, Report before) {
        suspected = false;
        pagesChecked = OptionalLong.of(ticker.nanos());
        sizesChecked = ticker.nanos();
        Corruption known = corruption;
        Verifier.Result result = check(database, throttled(), false);
        Optional<Corruption> current =
                result.missing().or(() -> verifier.confirm(result.unconfirmed(), before.role() == Report.Role.PRIMARY));
        if (!isUnchangedSince(before)) {
            pagesChecked = OptionalLong.empty();
        } else if (current.isPresent()) {
            found(current.get());
        } else if (known != null
                && (known.kind() == Corruption.Kind.UNREADABLE
                        || result.peers() == database.hosts().size() - 1)) {
            corruption = null;
        }
    }

    /** A result is void if the files may have been rewound or replaced meanwhile. */
    private boolean isUnchangedSince(Report before) {
        Report now = report.get();
        return isServing(now) && now.epoch() == before.epoch() && Objects.equals(now.replica(), before.replica());
    }

    private void found(Corruption next) {
        if (corruption == null) {
            LOG.error("The replica of database {} is damaged: {}", first.name(), next.reason());
        }
        corruption = next;
    }

    @Override
    public void close() {
        job.close();
    }
}
