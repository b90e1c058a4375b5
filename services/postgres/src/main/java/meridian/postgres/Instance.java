package meridian.postgres;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import meridian.base.Formats;
import meridian.base.Ticker;
import meridian.cluster.Job;
import meridian.cluster.Site;
import meridian.component.NodeContext;
import meridian.postgres.backup.Archive;
import meridian.postgres.backup.Restore;
import meridian.postgres.catalog.Database;
import meridian.postgres.failover.Position;
import meridian.postgres.failover.Replica;
import meridian.postgres.failover.Report;
import meridian.postgres.failover.Step;
import meridian.postgres.failover.Topology;
import meridian.postgres.proxy.Upstream;
import meridian.postgres.server.DataDirectory;
import meridian.postgres.server.DivergedWal;
import meridian.postgres.server.Parameters;
import meridian.postgres.server.PostgresException;
import meridian.postgres.server.Primary;
import meridian.postgres.server.Server;
import meridian.postgres.server.ServerLog;
import meridian.postgres.server.SlowStatements;
import meridian.postgres.server.Standby;
import meridian.postgres.verify.Corruption;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A database's replica on this node. One job executes each {@link Step}; only it starts, stops and configures the server. */
final class Instance implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Instance.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration FAST_POLL_INTERVAL = Duration.ofMillis(25);

    /** For this long after a change it polls fast, unless it has its role. */
    private static final Duration TRANSITION = Duration.ofSeconds(5);

    private static final Duration REPORT_TTL = Server.QUERY_TIMEOUT.plusSeconds(5);
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(5);

    /** A primary that shuts down pads its WAL segment to 16 MiB. The successor wins the election only if it has received all of that. */
    private static final Duration SWITCHOVER_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration REWIND_SHUTDOWN_TIMEOUT = Duration.ofMinutes(2);
    private static final int CRASHES_BEFORE_CLONE = 3;

    /** An election that depends on a restarted replica waits this long for the other voters. */
    private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration REBUILD_SHOWN = Duration.ofHours(1);

    private final Instances host;
    private final NodeContext node;
    private final Site site;
    private final DataDirectory data;
    private final ServerLog log;
    private final Admission admission;
    private final Maintenance maintenance;
    private final Integrity integrity;
    private final AtomicBoolean restartRequested = new AtomicBoolean();
    private final Job job;
    private volatile boolean rebuildRequested;

    /** Whether it has been the primary, or has caught up with one, since the node started. */
    private volatile boolean caughtUp;

    /** Damage that keeps it out of elections, or from following the primary. {@link #integrity} knows that of pages. */
    private volatile @Nullable Corruption unusable;

    private volatile OptionalLong rebuiltNanos = OptionalLong.empty();

    private volatile Database database;
    private volatile Published published;
    private volatile @Nullable Run run;
    private volatile String error = "";
    private final AtomicLong starts = new AtomicLong();

    private @Nullable Upstream upstream;
    private long changedNanos;
    private int crashes;

    /** Whether it has not served since it was copied. If it crashes then, the data is not the cause. */
    private boolean isFreshCopy;

    private long rewoundEpoch;

    /** @param sinceNanos since when it has had this role in this epoch */
    private record Published(Report report, String activity, long nanos, long sinceNanos) {}

    /** Holds the state that is discarded when the server's process exits. */
    private static final class Run {
        private final Server server;
        private final Standby standby;
        private volatile @Nullable Primary primary;
        private Optional<Position> fenced = Optional.empty();
        private long candidacy;
        private boolean checked;

        Run(Server server, Ticker ticker) {
            this.server = server;
            this.standby = new Standby(server, ticker);
        }
    }

    Instance(Instances host, Database database, DataDirectory data) {
        this.host = host;
        this.node = host.node();

        this.site = node.cluster().self();
        this.database = database;
        this.data = data;
        this.log = new ServerLog(
                data,
                node.environment().disk(),
                SlowStatements.recordedFor(DatabaseKind.KIND.id(database.name()), node.services()));
        this.admission = new Admission(data);
        this.published = unavailable("starting");
        this.maintenance = new Maintenance(host, database, data, () -> published.report);
        this.integrity = new Integrity(host, database, data, () -> published.report);
        this.job = node.jobs().every("replica", POLL_INTERVAL, this::poll);
    }

    DataDirectory data() {
        return data;
    }

    ServerLog log() {
        return log;
    }

    Admission admission() {
        return admission;
    }

    Maintenance maintenance() {
        return maintenance;
    }

    Integrity integrity() {
        return integrity;
    }

    void trigger() {
        job.trigger();
        maintenance.trigger();
    }

    void restart() {
        restartRequested.set(true);
        job.trigger();
    }

    void rebuild() {
        rebuildRequested = true;
        job.trigger();
    }

    void acceptLoss() {
        data.flushed().forget();
        integrity.acceptLoss(database);
        if (unusable != null) {
            unusable = null;
            restart();
        }
    }

    boolean wasRebuilt() {
        return rebuiltNanos.stream()
                .anyMatch(nanos -> node.environment().ticker().since(nanos).compareTo(REBUILD_SHOWN) < 0);
    }

    private boolean isUnusable(Corruption.Kind kind) {
        Corruption current = unusable;
        return current != null && current.kind() == kind;
    }

    private Optional<Corruption> corruption() {
        return Optional.ofNullable(unusable).or(integrity::corruption);
    }

    Optional<Primary> primary() {
        return Optional.ofNullable(run).map(current -> current.primary);
    }

    private Optional<Duration> lag() {
        return Optional.ofNullable(run)
                .filter(current -> current.primary == null)
                .flatMap(current -> current.standby.lag());
    }

    InstanceStatus status() {
        Published last = published;
        if (last.report.role() != Report.Role.STARTING
                && node.environment().ticker().since(last.nanos).compareTo(REPORT_TTL) > 0) {
            last = unavailable("not responding");
        }
        boolean hasWaited = last.report.role() == Report.Role.FENCED
                && node.environment().ticker().since(last.sinceNanos).compareTo(RESTART_TIMEOUT) > 0;
        Optional<Corruption> corruption = corruption();
        return new InstanceStatus(
                last.report,
                last.activity,
                error.isEmpty() ? corruption.map(Corruption::reason).orElseGet(maintenance::damage) : error,
                maintenance.error(),
                starts.get(),
                lag().map(Duration::toMillis).orElse(null),
                maintenance.archiveDelay().toMillis(),
                !caughtUp && !hasWaited,
                primary().map(Primary::committed).orElseGet(() -> host.catalog().committed(database.id())),
                corruption.orElse(null));
    }

    private Published unavailable(String activity) {
        Replica self = data.identity().map(DataDirectory.Identity::replica).orElse(null);
        return new Published(
                new Report(self, database.topology().epoch(), Report.Role.STARTING, Position.UNKNOWN), activity, 0, 0);
    }

    private void announce(String activity) {
        admission.close();
        publish(unavailable(activity).report, activity);
    }

    private void publish(Report report, String activity) {
        long now = node.environment().ticker().nanos();
        boolean changed = !activity.equals(published.activity);
        boolean sameRole = report.role() == published.report.role() && report.epoch() == published.report.epoch();
        published = new Published(report, activity, now, sameRole ? published.sinceNanos : now);
        if (changed) {
            LOG.info("Database {} in epoch {}: {}", database.name(), report.epoch(), activity);
            changedNanos = now;
            maintenance.trigger();
        }
    }

    /** The error stays here, since a job's error is shown without a login. */
    private void poll() {
        Optional<Database> current = host.catalog().current(database);
        if (current.isEmpty() || !current.get().hosts().contains(site.node().name())) {
            return;
        }
        changedNanos = current.get().equals(database)
                ? changedNanos
                : node.environment().ticker().nanos();
        database = current.get();
        Duration pause;
        try {
            stepOrStop();
            boolean settled = published.report.role().compareTo(Report.Role.STANDBY) >= 0 && database.isSettled();
            pause = settled || node.environment().ticker().since(changedNanos).compareTo(TRANSITION) > 0
                    ? POLL_INTERVAL
                    : FAST_POLL_INTERVAL;
        } catch (PostgresException | UncheckedIOException | Refusal e) {
            boolean repeated = String.valueOf(e.getMessage()).equals(error);
            error = String.valueOf(e.getMessage());
            pause = repeated ? Duration.ofSeconds(database.topology().isNew() ? 60 : 3) : POLL_INTERVAL;
            if (!repeated && !Thread.currentThread().isInterrupted()) {
                LOG.warn("Database {} failed while {}; retrying: {}", database.name(), published.activity, error);
            }
        }
        Duration interval = pause;
        Optional.ofNullable(job).ifPresent(started -> started.setInterval(interval));
    }

    /** A server that cannot read its own catalog counts as crashed, unless no other replica could take its place. */
    private void stepOrStop() {
        try {
            step();
        } catch (PostgresException e) {
            if (e.isCorruption() && database.topology().recorded().voters().size() > 1) {
                stop(Duration.ZERO);
                if (++crashes >= CRASHES_BEFORE_CLONE) {
                    unusable = new Corruption(Corruption.Kind.UNREADABLE, String.valueOf(e.getMessage()));
                }
            }
            throw e;
        }
    }

    private void step() {
        Topology topology = database.topology();
        if (upstream != null && upstream.epoch() != topology.epoch()) {
            upstream.close();
            upstream = null;
        }
        checkServer();
        recoverIdentity();
        Optional<Position> fenced = Optional.ofNullable(run).flatMap(current -> current.fenced);
        Step step = data.identity()
                .filter(_ -> !needsClone())
                .map(own -> Step.next(
                        topology,
                        new Step.Local(
                                own.replica(),
                                primary().map(Primary::epoch).orElse(0L),
                                own.joined(),
                                fenced,
                                run == null ? 0 : run.candidacy)))
                .orElseGet(() -> Step.withoutData(
                        topology,
                        site.node().name(),
                        database.nodes().getFirst().equals(site.node().name())));
        switch (step) {
            case WAIT -> fenced.ifPresentOrElse(this::publishFenced, () -> announce("waiting for a primary"));
            case INITIALIZE -> initialize();
            case CLONE -> cloneFromPrimary();
            case FENCE -> fence();
            case PROMOTE -> promote();
            case RESIGN -> announce("waiting for a new epoch");
            case LEAD -> lead();
            case DEMOTE -> demote();
            case JOIN -> join(fenced.orElseThrow());
            case FOLLOW -> follow();
        }
    }

    private void checkServer() {
        Run current = run;
        if (current == null) {
            return;
        }
        Optional<String> failure = current.server.failure();
        if (failure.isPresent()) {
            stop(Duration.ZERO);
            crashes++;
            throw new PostgresException(failure.get());
        }
        if (!current.server.responds()) {
            announce("not responding");
            stop(Duration.ZERO);
            throw new PostgresException("PostgreSQL did not respond to a new connection, and was killed");
        }
        if (current.server.takeHint(Server.Event.DAMAGED_FILE)) {
            integrity.suspect();
        }
        if (current.primary == null && restartRequested.getAndSet(false)) {
            stop(SHUTDOWN_TIMEOUT);
        } else if (current.primary == null) {
            boolean recent = lag().filter(lag -> lag.compareTo(host.config().lagMax()) <= 0)
                    .isPresent();
            admission.serveStandby(recent && current.checked && corruption().isEmpty());
        }
    }

    /** A replica whose identity file is damaged counts as lost. But if the database has only one voter, this must be it. */
    private void recoverIdentity() {
        if (data.identity().isPresent() || !data.hasIdentityFile()) {
            return;
        }
        List<Replica> voters = database.topology().recorded().voters();
        if (voters.size() == 1 && voters.getFirst().node().equals(site.node().name())) {
            data.identify(DataDirectory.Identity.of(voters.getFirst(), 0));
        } else {
            unusable = new Corruption(Corruption.Kind.UNREADABLE, "its identity file is damaged");
        }
    }

    /**
     * Returns whether the replica must be copied again, which is allowed only while another node has the data. A
     * directory that was initialized but not elected belongs to another server.
     */
    private boolean needsClone() {
        Topology topology = database.topology();
        if (!topology.elected()) {
            return false;
        }
        if (topology.isPrimaryOn(site.node().name())) {
            rebuildRequested = false;
            return false;
        }
        boolean foreign = data.identity().orElseThrow().joined() == 0
                && !topology.recorded().voters().contains(self());
        return foreign
                || rebuildRequested
                || keepsCrashing()
                || (run != null && run.standby.lacksWal())
                || (integrity.corruption().isPresent()
                        && new Health(database, host.peers().survey(database)).canSpare(self()));
    }

    private boolean keepsCrashing() {
        return crashes >= CRASHES_BEFORE_CLONE && !isFreshCopy;
    }

    private Replica self() {
        return data.identity().orElseThrow().replica();
    }

    private void identifyAnew(long joined) {
        String name = site.node().name();
        String id =
                "%.40s-%016x".formatted(name, node.environment().randomness().nextLong());
        data.identify(DataDirectory.Identity.of(new Replica(name, site.region(), id), joined));
    }

    private Run started(Map<String, String> parameters) {
        if (run == null) {
            announce("starting");
            integrity.beforeStart();
            // A failure of the crash recovery counts as well.
            crashes++;
            run = new Run(
                    new Server(data, log, parameters, node.environment()),
                    node.environment().ticker());
            crashes--;
            starts.incrementAndGet();
        }
        return run;
    }

    private void stop(Duration grace) {
        admission.closeClients();
        if (run != null) {
            boolean orderlyPrimary = run.primary != null && grace.isPositive();
            run.server.stop(grace);
            run = null;
            announce("stopped");
            if (orderlyPrimary) {
                lowerParameters();
            }
        }
    }

    private void lowerParameters() {
        try {
            data.lowerParameters(Parameters.of(database));
        } catch (PostgresException e) {
            LOG.warn(
                    "Database {} keeps its higher parameters until the next restart: {}",
                    database.name(),
                    e.getMessage());
        }
    }

    private void initialize() {
        Database.Origin origin = database.origin();
        announce(origin != null ? "restoring" : database.upgradedFrom() != null ? "upgrading" : "initializing");
        if (database.upgradedFrom() != null) {
            host.upgrades().initialize(database, data);
        } else if (origin == null) {
            data.initialize(database);
        } else {
            new Restore(
                            database,
                            origin,
                            data,
                            Archive.of(node, origin.id()).orElseThrow(() -> new Refusal(REFUSED, Maintenance.NO_FILES)))
                    .run();
        }
        identifyAnew(0);
    }

    private void connectUpstream() {
        if (upstream == null) {
            upstream = new Upstream(node, host.backends(), database, data);
        }
    }

    private void cloneFromPrimary() {
        if (host.peers()
                .offer(database, new Position(database.topology().epoch(), 0))
                .isPresent()) {
            Refusal.unless(
                    !new Health(database, host.peers().survey(database)).primaryLacksData(),
                    REFUSED,
                    "it is not replaced while the primary is damaged");
            stop(Duration.ZERO);
            announce("cloning");
            Refusal.unless(!node.diskAlarm().wasAtReserve(), REFUSED, "the disk is full, except for node.disk-reserve");
            connectUpstream();
            keepDivergedWal();
            data.cloneFromPrimary();
            identifyAnew(database.topology().epoch());
            if (!rebuildRequested && (corruption().isPresent() || keepsCrashing())) {
                rebuiltNanos = OptionalLong.of(node.environment().ticker().nanos());
            }
            rebuildRequested = false;
            unusable = null;
            integrity.replaced();
            isFreshCopy = true;
        }
    }

    private void keepDivergedWal() {
        int segments = new DivergedWal(data, node.environment().disk())
                .keep(database.topology().epoch());
        if (segments > 0) {
            LOG.info(
                    "Database {} keeps {} that the primary may lack in {}",
                    database.name(),
                    Formats.count(segments, "WAL segment"),
                    data.folder().resolve("diverged"));
        }
    }

    private void fence() {
        Run current = started(Standby.fenced(database));
        Optional<Position> position = !isUnusable(Corruption.Kind.UNREADABLE)
                ? current.standby.fence(
                        database, self().equals(database.topology().lastPrimary()))
                : Optional.of(Position.UNKNOWN);
        if (position.isEmpty()) {
            publish(unavailable("").report, "recovering");
        } else if (current.standby.dropUnreachedTimelines(position.get())) {
            stop(SHUTDOWN_TIMEOUT);
        } else {
            current.fenced = Optional.of(verified(position.get()));
            publishFenced(current.fenced.get());
        }
    }

    /** A replica that has lost WAL has no position: it may have acknowledged commits beyond the one that it has recorded. */
    private Position verified(Position end) {
        Position flushed = new Position(end.timeline(), data.flushed().lsn());
        if (!end.isKnown() || !end.isBefore(flushed)) {
            return end;
        }
        String reason = "its WAL is damaged: it ends at " + end.lsnText() + ", but had reached " + flushed.lsnText();
        LOG.error("The replica of database {} takes no part in elections, because {}", database.name(), reason);
        unusable = new Corruption(Corruption.Kind.INCOMPLETE, reason);
        return Position.UNKNOWN;
    }

    private void publishFenced(Position position) {
        if (run != null && !database.topology().elected()) {
            run.candidacy = database.topology().epoch();
        }
        publish(new Report(self(), database.topology().epoch(), Report.Role.FENCED, position), "waiting for a primary");
    }

    private void promote() {
        Run current = Objects.requireNonNull(run);
        long epoch = database.topology().epoch();
        try {
            data.identify(DataDirectory.Identity.of(self(), epoch));
            current.checked = false;
            current.primary = Primary.promote(current.server, self(), epoch);
        } finally {
            if (current.primary == null) {
                stop(Duration.ZERO);
            }
        }
        lead();
    }

    private void lead() {
        Run current = Objects.requireNonNull(run);
        Report report = primary()
                .orElseThrow()
                .lead(database, node.diskAlarm().refusal().isPresent());
        if (!current.checked) {
            // A write to a shortened table would overwrite the standbys' pages. They may have to catch up for the
            // check.
            admission.servePrimary(report.epoch(), false);
            current.checked = integrity.checkBeforeServing(database, true);
        }
        caughtUp = true;
        boolean incomplete = integrity
                .corruption()
                .filter(found -> found.kind() == Corruption.Kind.INCOMPLETE)
                .isPresent();
        // Then it may have been deposed without knowing, and its clients would read old data.
        boolean isolated = !database.topology().target().isMetBy(report.caughtUp())
                && node.store().group().leader().isEmpty();
        admission.servePrimary(report.epoch(), current.checked && !isolated && !incomplete);
        publishServing(report, current.checked ? "primary" : "primary, comparing its files with the others");
    }

    private void publishServing(Report report, String activity) {
        error = "";
        crashes = 0;
        isFreshCopy = false;
        unusable = null;
        publish(report, activity);
    }

    private void demote() {
        Primary primary = primary().orElseThrow();
        boolean switchover = primary.epoch() == database.topology().epoch();
        if (switchover) {
            primary.prepareShutdown(SHUTDOWN_TIMEOUT);
            host.pools().pauseAll(database);
        }
        stop(switchover ? SWITCHOVER_TIMEOUT : Duration.ZERO);
    }

    private void join(Position position) {
        long epoch = database.topology().epoch();
        Optional<Boolean> admitted = isUnusable(Corruption.Kind.AHEAD)
                ? Optional.empty()
                : host.peers().offer(database, position);
        if (admitted.isEmpty()) {
            publishFenced(position);
        } else if (admitted.get()) {
            data.identify(DataDirectory.Identity.of(self(), epoch));
            follow();
        } else if (position.isKnown() && database.topology().isContradictedBy(position)) {
            refuseToJoin(position);
        } else if (rewoundEpoch == epoch || !position.isKnown()) {
            cloneFromPrimary();
        } else {
            rewoundEpoch = epoch;
            stop(REWIND_SHUTDOWN_TIMEOUT);
            announce("rewinding");
            connectUpstream();
            keepDivergedWal();
            data.rewind(epoch);
        }
    }

    private void refuseToJoin(Position position) {
        String reason = "it has WAL up to " + position.lsnText()
                + " that a damaged primary had lost, which may include acknowledged commits. "
                + "Copy its files if you need them, and then run meridian sql rebuild";
        LOG.error("The replica of database {} does not follow the primary, because {}", database.name(), reason);
        unusable = new Corruption(Corruption.Kind.AHEAD, reason);
        publishFenced(position);
    }

    private void follow() {
        Optional.ofNullable(run).ifPresent(current -> current.fenced = Optional.empty());
        connectUpstream();
        Run current = started(Standby.following(database, self()));
        Standby standby = current.standby;
        if (standby.needsRestart()) {
            stop(SHUTDOWN_TIMEOUT);
            return;
        }
        Report report = standby.follow(database, self());
        if (report.role() == Report.Role.STANDBY) {
            if (!current.checked) {
                current.checked = integrity.checkBeforeServing(database, false);
            }
            caughtUp = caughtUp || standby.lag().isPresent();
            checkServer();
            publishServing(report, "standby");
        } else {
            publish(report, "connecting");
        }
    }

    @Override
    public void close() {
        job.close();
        maintenance.close();
        integrity.close();
        if (primary().isPresent()) {
            host.pools().pauseAll(database);
        }
        stop(SHUTDOWN_TIMEOUT);
        Optional.ofNullable(upstream).ifPresent(Upstream::close);
        log.close();
        data.close();
    }
}
