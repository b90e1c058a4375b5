package meridian.postgres;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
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
import meridian.postgres.server.PostgresException;
import meridian.postgres.server.Primary;
import meridian.postgres.server.Server;
import meridian.postgres.server.ServerLog;
import meridian.postgres.server.SlowStatements;
import meridian.postgres.server.Standby;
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

    /** After a restart of all nodes, the standbys wait this long for the last primary. */
    private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(30);

    private final Instances host;
    private final NodeContext node;
    private final Site site;
    private final DataDirectory data;
    private final ServerLog log;
    private final Admission admission;
    private final Maintenance maintenance;
    private final AtomicBoolean restartRequested = new AtomicBoolean();
    private final Job job;
    private final long createdNanos;
    private volatile boolean served;

    private volatile Database database;
    private volatile Published published;
    private volatile @Nullable Run run;
    private volatile String error = "";
    private final AtomicLong starts = new AtomicLong();

    private @Nullable Upstream upstream;
    private long changedNanos;
    private int crashes;
    private long rewoundEpoch;

    private record Published(Report report, String activity, long nanos) {}

    /** Holds the state that is discarded when the server's process exits. */
    private static final class Run {
        private final Server server;
        private final Standby standby;
        private volatile @Nullable Primary primary;
        private Optional<Position> fenced = Optional.empty();

        Run(Server server, Ticker ticker) {
            this.server = server;
            this.standby = new Standby(server, ticker);
        }
    }

    Instance(Instances host, Database database, DataDirectory data) {
        this.host = host;
        this.node = host.node();
        this.createdNanos = node.environment().ticker().nanos();
        this.site = node.cluster().self();
        this.database = database;
        this.data = data;
        this.log = new ServerLog(
                data,
                node.environment().disk(),
                SlowStatements.recordedFor(DatabaseKind.KIND.id(database.name()), node.services()));
        this.admission = new Admission(data);
        this.published = unavailable("starting");
        this.maintenance = new Maintenance(node, host.catalog(), database, data, () -> published.report);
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

    void trigger() {
        job.trigger();
        maintenance.trigger();
    }

    void restart() {
        restartRequested.set(true);
        job.trigger();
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
        return new InstanceStatus(
                last.report,
                last.activity,
                error.isEmpty() ? maintenance.damage() : error,
                maintenance.error(),
                starts.get(),
                lag().map(Duration::toMillis).orElse(null),
                maintenance.archiveDelay().toMillis(),
                !served && node.environment().ticker().since(createdNanos).compareTo(RESTART_TIMEOUT) < 0);
    }

    private Published unavailable(String activity) {
        Replica self = data.identity().map(DataDirectory.Identity::replica).orElse(null);
        return new Published(
                new Report(self, database.topology().epoch(), Report.Role.STARTING, Position.UNKNOWN), activity, 0);
    }

    private void announce(String activity) {
        admission.close();
        publish(unavailable(activity).report, activity);
    }

    private void publish(Report report, String activity) {
        long now = node.environment().ticker().nanos();
        boolean changed = !activity.equals(published.activity);
        published = new Published(report, activity, now);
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
            step();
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

    private void step() {
        Topology topology = database.topology();
        if (upstream != null && upstream.epoch() != topology.epoch()) {
            upstream.close();
            upstream = null;
        }
        checkServer();
        Optional<Position> fenced = Optional.ofNullable(run).flatMap(current -> current.fenced);
        Step step = data.identity()
                .filter(_ -> !needsClone())
                .map(own -> Step.next(
                        topology,
                        new Step.Local(
                                own.replica(), primary().map(Primary::epoch).orElse(0L), own.joined(), fenced)))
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
        if (current.primary == null && restartRequested.getAndSet(false)) {
            stop(SHUTDOWN_TIMEOUT);
        } else if (current.primary == null) {
            admission.serveStandby(
                    lag().filter(lag -> lag.compareTo(host.config().lagMax()) <= 0)
                            .isPresent());
        }
    }

    /**
     * Returns whether the replica must be copied again, which is allowed only while another node has the data. A
     * directory that was initialized but not elected belongs to another server.
     */
    private boolean needsClone() {
        boolean foreign = data.identity().orElseThrow().joined() == 0
                && !database.topology().recorded().voters().contains(self());
        return database.topology().elected()
                && !database.topology().isPrimaryOn(site.node().name())
                && (foreign || crashes == CRASHES_BEFORE_CLONE || (run != null && run.standby.lacksWal()));
    }

    private Replica self() {
        return data.identity().orElseThrow().replica();
    }

    private void identifyAnew(long joined) {
        String name = site.node().name();
        String id =
                "%.40s-%016x".formatted(name, node.environment().randomness().nextLong());
        data.identify(new DataDirectory.Identity(new Replica(name, site.region(), id), joined));
    }

    private Run started(Map<String, String> parameters) {
        if (run == null) {
            announce("starting");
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
            run.server.stop(grace);
            run = null;
            announce("stopped");
        }
    }

    private void initialize() {
        Database.Origin origin = database.origin();
        announce(origin == null ? "initializing" : "restoring");
        if (origin == null) {
            data.initialize(database);
        } else {
            new Restore(
                            database,
                            origin,
                            data,
                            Archive.of(node, origin.id()).orElseThrow(() -> new Refusal(Maintenance.NO_FILES)))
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
            stop(Duration.ZERO);
            announce("cloning");
            Refusal.unless(!node.diskAlarm().wasAtReserve(), "the disk is full, except for node.disk-reserve");
            connectUpstream();
            data.cloneFromPrimary();
            identifyAnew(database.topology().epoch());
            // If it crashes again, the data is not the cause.
            crashes = CRASHES_BEFORE_CLONE + 1;
        }
    }

    private void fence() {
        Run current = started(Standby.fenced(database));
        Optional<Position> position = current.standby.fence(database);
        if (position.isEmpty()) {
            publish(unavailable("").report, "recovering");
        } else if (current.standby.dropUnreachedTimelines(position.get())) {
            stop(SHUTDOWN_TIMEOUT);
        } else {
            current.fenced = position;
            publishFenced(position.get());
        }
    }

    private void publishFenced(Position position) {
        publish(new Report(self(), database.topology().epoch(), Report.Role.FENCED, position), "waiting for a primary");
    }

    private void promote() {
        Run current = Objects.requireNonNull(run);
        long epoch = database.topology().epoch();
        try {
            data.identify(new DataDirectory.Identity(self(), epoch));
            current.primary = Primary.promote(current.server, self(), epoch);
        } finally {
            if (current.primary == null) {
                stop(Duration.ZERO);
            }
        }
        lead();
    }

    private void lead() {
        Report report = primary()
                .orElseThrow()
                .lead(database, node.diskAlarm().refusal().isPresent());
        // Then it may have been deposed without knowing, and its clients would read old data.
        boolean isolated = !database.topology().target().isMetBy(report.caughtUp())
                && node.store().group().leader().isEmpty();
        admission.servePrimary(report.epoch(), !isolated);
        publishServing(report, "primary");
    }

    private void publishServing(Report report, String activity) {
        error = "";
        crashes = 0;
        served = true;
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
        Optional<Boolean> admitted = host.peers().offer(database, position);
        if (admitted.isEmpty()) {
            publishFenced(position);
        } else if (admitted.get()) {
            data.identify(new DataDirectory.Identity(self(), epoch));
            follow();
        } else if (rewoundEpoch == epoch || !position.isKnown()) {
            cloneFromPrimary();
        } else {
            rewoundEpoch = epoch;
            stop(REWIND_SHUTDOWN_TIMEOUT);
            announce("rewinding");
            connectUpstream();
            data.rewind(epoch);
        }
    }

    private void follow() {
        Optional.ofNullable(run).ifPresent(current -> current.fenced = Optional.empty());
        connectUpstream();
        Standby standby = started(Standby.following(database, self())).standby;
        if (standby.needsRestart()) {
            stop(SHUTDOWN_TIMEOUT);
            return;
        }
        Report report = standby.follow(database, self());
        if (report.role() == Report.Role.STANDBY) {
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
        if (primary().isPresent()) {
            host.pools().pauseAll(database);
        }
        stop(SHUTDOWN_TIMEOUT);
        Optional.ofNullable(upstream).ifPresent(Upstream::close);
        log.close();
        data.close();
    }
}
