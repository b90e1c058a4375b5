package meridian.postgres;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import meridian.access.Permission;
import meridian.base.Address;
import meridian.base.Poll;
import meridian.cluster.Cluster;
import meridian.command.ApiCall;
import meridian.component.Buckets;
import meridian.component.Formats;
import meridian.component.UserApi;
import meridian.component.application.Quota;
import meridian.postgres.catalog.Catalog;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.Spec;
import meridian.postgres.failover.Replica;
import meridian.postgres.server.Login;
import meridian.postgres.server.Parameters;
import meridian.postgres.server.PostgresException;
import meridian.server.Refusal;

/** The handlers of {@link SqlApi}. */
final class SqlOperations {
    private static final int PARAMETERS_MAX = 100;
    private static final long BACKUP_INTERVAL_MIN = Duration.ofMinutes(1).toMillis();

    /** A standby reports a synchronized slot only with its next poll. */
    private static final Duration SLOTS_TIMEOUT = Duration.ofSeconds(2);

    private final Instances host;
    private final Provisioning provisioning;
    private final Catalog catalog;
    private final Cluster cluster;
    private final UserApi api;

    SqlOperations(Provisioning provisioning) {
        this.host = provisioning.host();
        this.provisioning = provisioning;
        this.catalog = host.catalog();
        this.cluster = host.node().cluster();
        this.api = new UserApi(host.node(), Login.KIND);
    }

    UserApi register() {
        api.read(SqlApi.LIST, (request, _) -> list(request));
        api.read(SqlApi.STATUS, (request, name) -> status(visible(request, name)));
        api.read(SqlApi.SHOW, this::show);
        Quota.serve(
                api,
                SqlApi.QUOTA,
                () -> new Quota(
                        "postgres.databases-max",
                        host.config().databasesMax(),
                        catalog.all().size()));
        api.read(SqlApi.ENDPOINT, (_, _) -> endpoint());
        api.read(SqlApi.CHECK, (request, create) -> {
            request.require(Login.KIND, Permission.Action.ADMIN, create.name());
            provisioning.check(create);
            return true;
        });
        forAdmins(SqlApi.CREATE, SqlApi.Create::name, (_, create) -> {
            provisioning.create(create);
            return true;
        });
        // The copy has the source's functions and parameters, so reading it is not enough.
        forAdmins(SqlApi.RESTORE, SqlApi.Recover::source, (request, restore) -> {
            request.require(Login.KIND, Permission.Action.ADMIN, restore.copy().name());
            return provisioning.restore(restore);
        });
        forAdmins(SqlApi.SET, SqlApi.Change::name, this::set);
        forAdmins(SqlApi.SWITCHOVER, SqlApi.OnNode::name, (_, target) -> switchOver(target));
        forAdmins(SqlApi.FORCE, SqlApi.OnNode::name, (_, target) -> force(target));
        forAdmins(SqlApi.RESTART, SqlApi.OnNode::name, (_, target) -> restart(target));
        forAdmins(
                SqlApi.LOGS,
                SqlApi.OnNode::name,
                (_, target) -> host.peers().log(catalog.require(target.name()), nodeOf(target)));
        forAdmins(SqlApi.BACKUP, name -> name, (_, name) -> backUp(provisioning.health(name)));
        forAdmins(SqlApi.DELETE, name -> name, (_, name) -> {
            Refusal.unless(
                    !catalog.isRestoreSource(catalog.require(name).id()),
                    "Another database is being restored from its backups.");
            catalog.delete(name);
            return true;
        });
        return api;
    }

    private <Q, R> void forAdmins(ApiCall<Q, R> call, Function<Q, String> name, UserApi.Handler<Q, R> handler) {
        api.audited(call, (request, body) -> {
            request.require(Login.KIND, Permission.Action.ADMIN, name.apply(body));
            try {
                return handler.handle(request, body);
            } catch (PostgresException e) {
                throw new Refusal("A node failed: " + e.getMessage());
            }
        });
    }

    private Health visible(UserApi.Request request, String name) {
        request.require(Login.KIND, Permission.Action.READ, name);
        return provisioning.health(name);
    }

    private SqlApi.Status status(Health health) {
        return health.status(
                cluster.members(), catalog.backups(health.database().id()));
    }

    private SqlApi.Status[] list(UserApi.Request request) {
        List<Database> visible = catalog.all().stream()
                .filter(each -> request.may(Login.KIND, Permission.Action.READ, each.name()))
                .toList();
        Map<String, Map<String, InstanceStatus>> survey = host.peers().survey(visible);
        return visible.stream()
                .map(each -> status(new Health(each, survey.getOrDefault(each.id(), Map.of()))))
                .toArray(SqlApi.Status[]::new);
    }

    private SqlApi.Details show(UserApi.Request request, String name) {
        Health health = visible(request, name);
        Database database = health.database();
        return new SqlApi.Details(
                status(health),
                database.spec(),
                catalog.backups(database.id()),
                host.peers().contents(database).orElse(null));
    }

    private SqlApi.Endpoint endpoint() {
        Refusal.unless(
                host.config().enabled(),
                "PostgreSQL is disabled on " + cluster.self().node() + ": name another node with --endpoints.");
        Address listen = host.config().port().listen();
        provisioning.frontend().update();
        return new SqlApi.Endpoint(
                listen.isWildcard() ? host.node().locality().host() : listen.host(),
                listen.port(),
                host.config().port().tls().isPresent(),
                provisioning.frontend().bindError().orElse(""));
    }

    private boolean set(UserApi.Request request, SqlApi.Change change) {
        change.parameters()
                .forEach((name, value) -> Parameters.requireAllowed(
                        name, value, UserApi.ownerDenial(request.user(), "parameter " + name)));
        catalog.update(change.name(), database -> {
            Spec spec = changed(database.spec(), change);
            Database next = database.with(
                    spec,
                    change.home() == null
                            ? database.nodes()
                            : new Placer(
                                            cluster,
                                            catalog.all(),
                                            host.peers().versions().getOrDefault(database.major(), Set.of()))
                                    .require(spec, database.nodes()));
            if (!spec.home().equals(database.spec().home())) {
                provisioning.health(change.name()).requireSlotsOn(database.nodes());
            }
            if (!change.parameters().isEmpty()) {
                Collection<String> objections = host.peers().check(next);
                Refusal.unless(!objections.isEmpty(), "No replica could check the parameters.");
                objections.forEach(objection ->
                        Refusal.unless(objection.isEmpty(), "PostgreSQL rejects the parameters: " + objection));
            }
            return next;
        });
        return true;
    }

    private Spec changed(Spec old, SqlApi.Change change) {
        Map<String, String> parameters = new TreeMap<>(old.parameters());
        parameters.putAll(change.parameters());
        parameters.values().removeIf(String::isEmpty);
        Spec spec = new Spec(
                Objects.requireNonNullElse(change.home(), old.home()),
                old.survival(),
                parameters,
                Objects.requireNonNullElse(change.backupIntervalMillis(), old.backupIntervalMillis()),
                Objects.requireNonNullElse(change.retentionMillis(), old.retentionMillis()));
        Refusal.unless(
                parameters.size() <= PARAMETERS_MAX, "A database has at most " + PARAMETERS_MAX + " parameters.");
        Refusal.unless(
                spec.backupIntervalMillis() >= BACKUP_INTERVAL_MIN && spec.retentionMillis() >= 0,
                "Backups are at least a minute apart.");
        Refusal.unless(
                spec.retentionMillis() <= old.retentionMillis()
                        || host.node().services().find(Buckets.class).isPresent(),
                Maintenance.NO_FILES);
        // WAL has been dropped since those were taken.
        Refusal.unless(
                old.retentionMillis() > 0
                        || spec.retentionMillis() == 0
                        || catalog.backups(catalog.require(change.name()).id()).isEmpty(),
                "The old backups are still being deleted: try again.");
        return spec;
    }

    /** The successor's region becomes the home, or the primary would move back. */
    private long switchOver(SqlApi.OnNode target) {
        Health health = provisioning.health(target.name());
        Database database = health.database();
        Refusal.unless(
                target.node() == null || !database.topology().isPrimaryOn(target.node()),
                target.node() + " is already the primary.");
        Replica successor = database.topology().target().voters().stream()
                .filter(voter -> health.standbys().contains(voter.node())
                        && database.nodes().contains(voter.node())
                        && (target.node() == null || voter.node().equals(target.node())))
                .max(Comparator.comparing(
                        voter -> voter.region().equals(database.spec().home())))
                .orElseThrow(() -> new Refusal("There is no standby that has caught up"
                        + (target.node() == null ? "." : " on " + target.node() + ".")));
        Poll.until(SLOTS_TIMEOUT, () -> provisioning.health(target.name()).hasSlots(successor.node()));
        provisioning.health(target.name()).requireSlotsOn(List.of(successor.node()));
        return replace(
                database,
                database.with(database.spec().withHome(successor.region()), database.nodes())
                        .with(database.topology().withSuccessor(successor.node())));
    }

    private long force(SqlApi.OnNode target) {
        Health health = provisioning.health(target.name());
        Database database = health.database();
        Refusal.unless(!health.commits(), "The database has a working primary.");
        Replica survivor = Optional.ofNullable(health.statuses().get(nodeOf(target)))
                .map(status -> status.report().replica())
                .orElseThrow(() -> new Refusal("That node does not respond, or has no data."));
        return replace(
                database,
                database.with(
                        database.topology().forcedTo(survivor, database.spec().survival())));
    }

    private long replace(Database before, Database after) {
        Refusal.unless(catalog.replace(before, after), "The database has just changed: try again.");
        return before.topology().epoch();
    }

    private boolean restart(SqlApi.OnNode target) {
        Database database = catalog.require(target.name());
        String node = nodeOf(target);
        if (database.topology().isPrimaryOn(node)) {
            replace(database, database.with(database.topology().withSuccessor(node)));
            return true;
        }
        return host.peers().restart(database, node);
    }

    /** By default that of the primary. */
    private String nodeOf(SqlApi.OnNode target) {
        Database database = catalog.require(target.name());
        String node = Objects.requireNonNullElse(
                target.node(),
                database.topology()
                        .primary()
                        .map(Replica::node)
                        .orElse(database.nodes().getFirst()));
        Refusal.unless(database.hosts().contains(node), "The replicas are on " + Formats.list(database.hosts()) + ".");
        return node;
    }

    private long backUp(Health health) {
        Refusal.unless(
                health.database().spec().retentionMillis() > 0,
                "Backups are off: turn them on with meridian sql set --retention.");
        Refusal.unless(health.commits(), "The database is unavailable.");
        return catalog.requestBackup(health.database().id());
    }
}
