package meridian.postgres;

import static meridian.server.Refusal.Code.BUSY;
import static meridian.server.Refusal.Code.NOT_FOUND;
import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import meridian.access.Permission;
import meridian.api.Endpoints;
import meridian.base.Address;
import meridian.base.Formats;
import meridian.base.Poll;
import meridian.cluster.Cluster;
import meridian.command.ApiCall;
import meridian.postgres.catalog.Catalog;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.Retained;
import meridian.postgres.failover.Replica;
import meridian.postgres.failover.Topology;
import meridian.postgres.proxy.Frontend;
import meridian.postgres.server.Login;
import meridian.postgres.server.PostgresException;
import meridian.server.Refusal;

/** The handlers of {@link SqlApi}. */
final class SqlOperations {

    /** A standby reports a synchronized slot only with its next poll. */
    private static final Duration SLOTS_TIMEOUT = Duration.ofSeconds(2);

    private static final String CHANGED = "The database has just changed: try again.";

    private final Instances host;
    private final Provisioning provisioning;
    private final Frontend frontend;
    private final Catalog catalog;
    private final Cluster cluster;
    private final Endpoints api;

    SqlOperations(Provisioning provisioning, Frontend frontend) {
        this.frontend = frontend;
        this.host = provisioning.host();
        this.provisioning = provisioning;
        this.catalog = host.catalog();
        this.cluster = host.node().cluster();
        this.api = host.node().api().forUsersOf(Login.KIND);
    }

    void register() {
        DatabaseResource databases = new DatabaseResource(provisioning, host, catalog);
        host.node().api().serve(databases);
        api.read(SqlApi.STATUS, (request, name) -> {
            request.require(Login.KIND, Permission.Action.READ, name);
            return databases.details(provisioning.health(name), null, null).status();
        });
        api.read(SqlApi.ENDPOINT, (_, _) -> endpoint());
        // The copy has the source's functions and parameters, so reading it is not enough.
        forAdmins(SqlApi.RESTORE, SqlApi.Recover::name, (request, restore) -> {
            request.require(Login.KIND, Permission.Action.ADMIN, restore.copy().name());
            return provisioning.restore(restore);
        });
        forAdmins(SqlApi.SWITCHOVER, SqlApi.Switchover::name, (_, wanted) -> {
            SqlApi.OnNode target = new SqlApi.OnNode(wanted.name(), wanted.to());
            Refusal.unless(
                    !wanted.acceptDataLoss() || wanted.to() != null, REFUSED, "Name the surviving replica with --to.");
            return wanted.acceptDataLoss() ? force(target) : switchOver(target);
        });
        forAdmins(SqlApi.RESTART, SqlApi.OnNode::name, (_, target) -> restart(target));
        forAdmins(
                SqlApi.REBUILD,
                SqlApi.Rebuild::name,
                (_, target) -> rebuild(new SqlApi.OnNode(target.name(), target.node())));
        forAdmins(
                SqlApi.LOGS,
                SqlApi.OnNode::name,
                (_, target) -> host.peers().log(catalog.require(target.name()), nodeOf(target)));
        forAdmins(SqlApi.BACKUP, name -> name, (_, name) -> backUp(provisioning.health(name)));
        api.read(SqlApi.CHECK_UPGRADE, (request, wanted) -> {
            request.require(Login.KIND, Permission.Action.ADMIN, wanted.name());
            return host.upgrades().check(provisioning.health(wanted.name()), wanted);
        });
        forAdmins(
                SqlApi.UPGRADE,
                SqlApi.Upgrade::name,
                (_, wanted) -> host.upgrades().begin(provisioning.health(wanted.name()), wanted.to()));
        forAdmins(SqlApi.REVERT, name -> name, (_, name) -> host.upgrades().revert(catalog.require(name)));
        registerRetained(databases);
    }

    /** These are for root, since the admins of a name need not be those of a database that had it. */
    private void registerRetained(DatabaseResource databases) {
        Endpoints root = host.node().api().forRoot();
        root.read(
                SqlApi.DELETED,
                (_, _) -> catalog.retained().stream()
                        .map(each -> new SqlApi.Deleted(
                                each.database().name(),
                                each.database().major(),
                                each.sinceMillis(),
                                each.untilMillis(),
                                hasSuccessor(each.database())))
                        .toArray(SqlApi.Deleted[]::new));
        root.audited(SqlApi.UNDELETE, (_, name) -> {
            catalog.undelete(lastDeleted(name), host.config().databasesMax());
            return true;
        });
        root.audited(SqlApi.PURGE, (_, name) -> {
            var _ = lastDeleted(name);
            databases.purge(name);
            return true;
        });
    }

    private boolean hasSuccessor(Database retained) {
        return catalog.find(retained.name())
                .map(Database::upgradedFrom)
                .filter(old -> old.id().equals(retained.id()))
                .isPresent();
    }

    private Database lastDeleted(String name) {
        return catalog.retained().stream()
                .map(Retained::database)
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> Refusal.notFound("deleted database", name));
    }

    private <Q, R> void forAdmins(ApiCall<Q, R> call, Function<Q, String> name, Endpoints.Handler<Q, R> handler) {
        api.audited(call, (request, body) -> {
            request.require(Login.KIND, Permission.Action.ADMIN, name.apply(body));
            try {
                return handler.handle(request, body);
            } catch (PostgresException e) {
                throw new Refusal(REFUSED, "A node failed: " + e.getMessage(), e);
            }
        });
    }

    private SqlApi.Endpoint endpoint() {
        Refusal.unless(
                host.config().enabled(),
                NOT_FOUND,
                "PostgreSQL is disabled on " + cluster.self().node() + ": name another node with --endpoints.");
        Address listen = host.config().port().listen();
        frontend.update();
        return new SqlApi.Endpoint(
                listen.isWildcard() ? host.node().locality().host() : listen.host(),
                listen.port(),
                host.config().port().tls().isPresent(),
                frontend.bindError().orElse(""));
    }

    /** The successor's region becomes the home, or the primary would move back. */
    private long switchOver(SqlApi.OnNode target) {
        Health health = provisioning.health(target.name());
        Database database = health.database();
        Refusal.unless(
                target.node() == null || !database.topology().isPrimaryOn(target.node()),
                REFUSED,
                target.node() + " is already the primary.");
        Replica successor = database.topology().target().voters().stream()
                .filter(voter -> health.standbys().contains(voter.node())
                        && database.nodes().contains(voter.node())
                        && (target.node() == null || voter.node().equals(target.node())))
                .max(Comparator.comparing(
                        voter -> voter.region().equals(database.spec().home())))
                .orElseThrow(() -> new Refusal(
                        REFUSED,
                        "There is no standby that has caught up"
                                + (target.node() == null ? "." : " on " + target.node() + ".")));
        Poll.until(SLOTS_TIMEOUT, () -> provisioning.health(target.name()).hasSlots(successor.node()));
        provisioning.health(target.name()).requireSlotsOn(List.of(successor.node()));
        String damage = host.peers().verify(database, successor.node());
        Refusal.unless(
                damage.isEmpty(), REFUSED, "The replica on " + successor.node() + " is damaged: " + damage + ".");
        return replace(
                database,
                database.with(database.spec().withHome(successor.region()), database.nodes())
                        .with(database.topology().withSuccessor(successor.node())));
    }

    private long force(SqlApi.OnNode target) {
        Health health = provisioning.health(target.name());
        Database database = health.database();
        Refusal.unless(!health.commits(), REFUSED, "The database has a working primary.");
        Replica survivor = Optional.ofNullable(health.statuses().get(nodeOf(target)))
                .map(status -> status.report().replica())
                .orElseThrow(() -> new Refusal(REFUSED, "That node does not respond, or has no data."));
        host.peers().acceptLoss(database, survivor.node());
        Topology forced = database.topology().forcedTo(survivor, database.spec().survival());
        Refusal.unless(catalog.replaceWithLoss(database, database.with(forced)), BUSY, CHANGED);
        for (Replica other : health.incomplete()) {
            if (!other.equals(survivor)) {
                host.peers().rebuild(database, other.node());
            }
        }
        return database.topology().epoch();
    }

    private boolean rebuild(SqlApi.OnNode target) {
        Database database = catalog.require(target.name());
        String node = nodeOf(target);
        Refusal.unless(database.topology().elected(), REFUSED, "The database has no primary to copy.");
        Refusal.unless(!database.topology().isPrimaryOn(node), REFUSED, node + " is the primary: switch over first.");
        Refusal.unless(
                !provisioning.health(target.name()).primaryLacksData(),
                REFUSED,
                "The primary is damaged, so its copy would be too.");
        return host.peers().rebuild(database, node);
    }

    private long replace(Database before, Database after) {
        Refusal.unless(catalog.replace(before, after), BUSY, CHANGED);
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
        Refusal.unless(
                database.hosts().contains(node),
                REFUSED,
                "The replicas are on " + Formats.list(database.hosts()) + ".");
        return node;
    }

    private long backUp(Health health) {
        Refusal.unless(
                health.database().spec().retentionMillis() > 0,
                REFUSED,
                "Backups are off: turn them on with meridian sql set --retention.");
        Refusal.unless(health.commits(), UNAVAILABLE, "The database is unavailable.");
        return catalog.requestBackup(health.database().id());
    }
}
