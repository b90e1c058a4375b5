package meridian.postgres;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.base.Poll;
import meridian.cluster.Job;
import meridian.cluster.ResourceId;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.component.BackupSource;
import meridian.component.ComponentStatus;
import meridian.component.DatabasePrimaries;
import meridian.component.NodeContext;
import meridian.component.Problem;
import meridian.component.ResourceImpact;
import meridian.component.RunningComponent;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.PostgresConfig;
import meridian.postgres.failover.PlannedRestart;
import meridian.postgres.failover.Report;
import meridian.postgres.proxy.Frontend;
import meridian.postgres.server.Login;
import meridian.postgres.server.PostgresException;
import meridian.postgres.verify.Corruption;
import meridian.server.MetricSource;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** PostgreSQL on one node. Until a database exists it only watches the catalog. Its status and metrics need no login, so they name no database. */
final class RunningPostgres implements RunningComponent {
    private static final Logger LOG = LoggerFactory.getLogger(RunningPostgres.class);
    private static final Duration ANNOUNCE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration IDLE_INTERVAL = Duration.ofDays(1);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration ARCHIVE_DELAY_MAX = Duration.ofMinutes(5);

    private final NodeContext node;
    private final Instances instances;
    private final Frontend frontend;

    private final Job activation;
    private final List<Runnable> subscriptions;
    private volatile List<Job> jobs = List.of();
    private volatile Optional<Controller> controller = Optional.empty();

    private volatile List<SqlApi.Slot> deadSlots = List.of();

    /** Empty until the first survey. */
    private volatile Optional<List<Health>> surveyed = Optional.empty();

    record Details(String listen, long primaries, int connections) {}

    RunningPostgres(PostgresConfig config, NodeContext node) {
        this.node = node;
        this.instances = new Instances(node, config);
        Provisioning provisioning = new Provisioning(instances);
        this.frontend =
                new Frontend(node, config, instances.catalog(), instances.router(), instances.pools(), provisioning);
        if (config.enabled() && config.createOnConnect()) {
            frontend.update();
        }
        node.services().offer(Provisioning.class, provisioning);
        node.services().offer(DatabasePrimaries.class, new Primaries(instances.catalog(), node.cluster()));
        if (config.enabled()) {
            node.services().offer(Frontend.class, frontend);
        }
        new SqlOperations(provisioning, frontend).register();
        this.activation = node.jobs().every("activate", IDLE_INTERVAL, this::activate);
        this.subscriptions = List.of(
                instances.catalog().watch(this::trigger), node.links().onDisconnect(() -> jobs.forEach(Job::trigger)));
        node.access().onChange(this::trigger);
        registerMetrics();
    }

    private void trigger() {
        activation.trigger();
        instances.trigger();
        jobs.forEach(Job::trigger);
        controller.ifPresent(Controller::trigger);
    }

    /** A node on which PostgreSQL is disabled may still lead the default space, so it has a controller. */
    private void activate() {
        if (controller.isPresent()
                || (instances.catalog().all().isEmpty()
                        && instances.catalog().retained().isEmpty()
                        && instances.catalog().tombstones().isEmpty())) {
            return;
        }
        if (Poll.until(
                IDLE_INTERVAL, () -> PostgresException.await(node.access().catchUp()))) {
            controller = Optional.of(new Controller(instances));
            jobs = instances.config().enabled()
                    ? List.of(
                            node.jobs().every("replicas", INTERVAL.multipliedBy(5), instances::reconcile),
                            node.jobs().every("connections", INTERVAL.dividedBy(2), frontend::update),
                            node.jobs().every("pools", INTERVAL, instances.pools()::update),
                            node.jobs().every("tunnels", INTERVAL.multipliedBy(2), instances.backends()::probe),
                            node.jobs().every("survey", INTERVAL, this::survey),
                            node.jobs()
                                    .every("slots", INTERVAL.multipliedBy(10), () -> deadSlots = instances.deadSlots()))
                    : List.of();
            trigger();
        }
    }

    private void survey() {
        surveyed = Optional.of(health());
    }

    private List<Health> health() {
        List<Database> all = instances.catalog().all();
        Map<String, Map<String, InstanceStatus>> survey = instances.peers().survey(all);
        return all.stream()
                .map(each -> new Health(each, survey.getOrDefault(each.id(), Map.of())))
                .toList();
    }

    private long count(SqlApi.State state) {
        return surveyed.orElse(List.of()).stream()
                .filter(each -> each.state() == state)
                .count();
    }

    /** How much older than its interval the newest backup of any database is. */
    private double backupOverdueSeconds() {
        return surveyed.orElse(List.of()).stream()
                .map(Health::database)
                .filter(each -> each.spec().retentionMillis() > 0)
                .flatMap(each -> instances.catalog().backups(each.id()).reversed().stream()
                        .limit(1)
                        .map(last -> last.finishedMillis() + each.spec().backupIntervalMillis()))
                .mapToDouble(due -> Math.max(0, node.environment().clock().unixMillis() - due) / 1e3)
                .max()
                .orElse(0);
    }

    private void registerMetrics() {
        MetricSource<Collection<InstanceStatus>> metrics = node.metrics()
                .observe(() -> instances.statuses().values())
                .gauge(
                        "meridian.postgres.connections",
                        "Client connections on this node's ports",
                        _ -> frontend.connections())
                .gauge("meridian.postgres.primaries", "Primaries on this node", RunningPostgres::primaries)
                .gauge(
                        "meridian.postgres.lag.seconds",
                        "The greatest replay lag of this node's standbys",
                        all -> all.stream()
                                        .mapToLong(each -> Objects.requireNonNullElse(each.lagMillis(), 0L))
                                        .max()
                                        .orElse(0)
                                / 1e3)
                .gauge(
                        "meridian.postgres.backups.failing",
                        "Replicas on this node whose backup, trial restore or WAL archiving fails",
                        RunningPostgres::failingBackups)
                .gauge(
                        "meridian.postgres.backup.overdue.seconds",
                        "The longest time since a base backup became due",
                        _ -> backupOverdueSeconds());
        for (SqlApi.State state : SqlApi.State.values()) {
            metrics.gauge(
                    "meridian.postgres.databases",
                    "The cluster's databases, as this node sees them",
                    _ -> count(state),
                    "state",
                    state.label());
        }
    }

    private static long primaries(Collection<InstanceStatus> all) {
        return all.stream()
                .filter(each -> each.report().role() == Report.Role.PRIMARY)
                .count();
    }

    private static long failingBackups(Collection<InstanceStatus> all) {
        return all.stream()
                .filter(each ->
                        !each.backupError().isEmpty() || each.archiveDelayMillis() > ARCHIVE_DELAY_MAX.toMillis())
                .count();
    }

    @Override
    public Optional<ComponentStatus> status() {
        if (!instances.config().enabled()) {
            return RunningComponent.disabled("").status();
        }
        Collection<InstanceStatus> local = instances.statuses().values();
        Details details =
                new Details(instances.config().port().listen().toString(), primaries(local), frontend.connections());
        ComponentStatus status = state(details).withDetails(details);
        if (count(SqlApi.State.UNAVAILABLE) > 0) {
            status = status.with(listed(Problem.critical(
                    "A PostgreSQL database is unavailable",
                    "It has no intact primary, or too few standbys to commit.")));
        }
        if (local.stream().anyMatch(each -> !each.error().isEmpty())) {
            status = status.with(listed(Problem.warning(
                    "A PostgreSQL replica fails on " + node.links().self(), "The node keeps retrying.")));
        }
        if (local.stream().anyMatch(each -> each.has(Corruption.Kind.AHEAD))) {
            status = status.with(listed(Problem.critical(
                    "A PostgreSQL database may have lost commits",
                    "The replica on " + node.links().self()
                            + " has WAL that a damaged primary had lost. It is kept as it is.")));
        }
        if (instances.anyRebuilt()) {
            status = status.with(Problem.warning(
                    "A PostgreSQL replica on " + node.links().self() + " was damaged, and was rebuilt",
                    "The node's log has the cause. Check that machine's disk and memory."));
        }
        for (SqlApi.Slot slot : deadSlots) {
            status = status.with(Slots.problem(
                    slot, node.links().self(), !node.access().state().enabled()));
        }
        if (instances.pools().anyFails()) {
            status = status.with(Problem.warning(
                    "PgBouncer fails on " + node.links().self(),
                    "The node keeps restarting it. Its log has the reason."));
        }
        if (failingBackups(local) > 0) {
            status = status.with(listed(Problem.warning(
                    "PostgreSQL's backups fail on " + node.links().self(),
                    "The newest backup may not be restorable, and WAL accumulates on the disk until it is archived.")));
        }
        return Optional.of(status);
    }

    private static Problem listed(Problem problem) {
        return problem.with("meridian sql list", "Shows each database's state and its reason.");
    }

    /** A database that is being created has no commits yet, and one user's failed restore must not block a rolling restart. */
    private ComponentStatus state(Details details) {
        int databases = instances.catalog().all().size();
        if (databases == 0) {
            return new ComponentStatus(
                    ComponentStatus.State.IDLE,
                    details.listen
                            + (instances.config().createOnConnect()
                                    ? ": no database yet"
                                    : ": opens with the first database"));
        }
        if (surveyed.isEmpty()) {
            return new ComponentStatus(ComponentStatus.State.STARTING, details.listen + ": waiting for the store");
        }
        SqlApi.State worst = surveyed.get().stream()
                .map(Health::state)
                .max(Comparator.naturalOrder())
                .orElse(SqlApi.State.READY);
        long growing = instances.catalog().all().stream()
                .filter(each -> each.spec().survival() == Survival.NODE
                        && !each.topology().isNew()
                        && each.topology().recorded().voters().size() < VoterPlacement.DOMAINS)
                .count();
        if (growing > 0
                && worst != SqlApi.State.UNAVAILABLE
                && node.cluster().members().size() >= VoterPlacement.DOMAINS) {
            return new ComponentStatus(
                    ComponentStatus.State.DEGRADED,
                    details.listen + ": " + Formats.count(growing, "database")
                            + " with fewer than three replicas; each needs three nodes with its version of PostgreSQL");
        }
        return new ComponentStatus(
                switch (worst) {
                    case READY, CREATING -> ComponentStatus.State.READY;
                    case SYNCING -> ComponentStatus.State.SYNCING;
                    case DEGRADED, UNAVAILABLE -> ComponentStatus.State.DEGRADED;
                },
                details.listen + ": " + Formats.count(databases, "database")
                        + (worst == SqlApi.State.READY ? "" : ", " + count(worst) + " " + worst.label()));
    }

    private Stream<Database> hostedOn(NodeId member) {
        return instances.catalog().all().stream().filter(each -> each.hosts().contains(member.name()));
    }

    /** Only the member itself objects: one that is down has nothing to hand over, and has to be removable. */
    @Override
    public void requireRemovable(NodeId member) {
        hostedOn(member)
                .filter(database -> member.equals(node.links().self())
                        && database.topology().isPrimaryOn(member.name()))
                .forEach(database ->
                        new Health(database, instances.peers().survey(database)).requireSlotsOn(database.hosts()));
        hostedOn(member)
                .filter(_ -> member.equals(node.links().self()))
                .forEach(database -> Refusal.unless(
                        new Placer(
                                        node.cluster(),
                                        List.of(),
                                        instances.peers().versions().getOrDefault(database.major(), Set.of()),
                                        instances.residencyOf(database.name()))
                                .place(database.spec(), database.nodes(), member::equals)
                                .isPresent(),
                        REFUSED,
                        "no other node can take its replica of database " + database.name()
                                + ": add a node with PostgreSQL " + database.major() + " first"));
    }

    @Override
    public List<String> pendingHandover(NodeId member) {
        return hostedOn(member)
                .filter(_ -> member.equals(node.links().self()))
                .map(each -> "the replica of database " + each.name())
                .toList();
    }

    @Override
    public List<String> lossesWhenAlone() {
        return new LastReplicas(instances).losses();
    }

    @Override
    public List<String> continueAlone() {
        return instances.config().enabled() ? new LastReplicas(instances).continueAlone() : List.of();
    }

    @Override
    public List<ResourceImpact> regionImpact() {
        return health().stream()
                .map(each -> new ResourceImpact(
                        "database " + each.database().name(),
                        ResourceImpact.readersOf(Login.KIND, each.database().name()),
                        each::impactOf))
                .toList();
    }

    @Override
    public Optional<BackupSource> backupSource() {
        return Optional.of(new DatabaseSource(new Provisioning(instances)));
    }

    /** When all nodes stop together, the primary may be the first. That must not cause a failover. */
    @Override
    public void stopping() {
        controller.ifPresent(Controller::stop);
    }

    @Override
    public void close() {
        subscriptions.forEach(Runnable::run);
        announceRestart();
        frontend.close();
        instances.close();
    }

    /** Asks the other nodes to wait for this one's primaries. Without a majority that fails, but then there is no failover either. */
    private void announceRestart() {
        if (instances.statuses().values().stream()
                .allMatch(each -> each.report().slots().isEmpty())) {
            return;
        }
        long until = node.environment().clock().unixMillis()
                + instances.config().restartTimeout().toMillis();
        Tasks.supply(() -> {
                    for (Health each : health()) {
                        Database database = each.database();
                        if (database.topology().isPrimaryOn(node.links().self().name()) && each.mayLoseSlots()) {
                            node.state()
                                    .update(txn -> instances
                                            .catalog()
                                            .plannedRestart(database.id())
                                            .put(
                                                    txn,
                                                    new PlannedRestart(
                                                            database.topology().epoch(), until)));
                            LOG.info(
                                    "Database {} waits postgres.restart-timeout for this node, to keep its logical slots",
                                    database.name());
                        }
                    }
                    return true;
                })
                .orTimeout(ANNOUNCE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(_ -> false)
                .join();
    }

    @Override
    public Collection<ResourceId> storedResources() {
        return instances.stored();
    }
}
