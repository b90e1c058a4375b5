package meridian.postgres;

import static meridian.server.Refusal.Code.BUSY;
import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import meridian.access.Permission;
import meridian.api.Change;
import meridian.api.Declaration;
import meridian.api.Denials;
import meridian.api.Item;
import meridian.api.Quota;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.base.Amount;
import meridian.base.Poll;
import meridian.cluster.Survival;
import meridian.component.Buckets;
import meridian.postgres.catalog.Backup;
import meridian.postgres.catalog.Catalog;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.Spec;
import meridian.postgres.server.Login;
import meridian.postgres.server.Parameters;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;

/** Serves {@link DatabaseKind}. */
record DatabaseResource(Provisioning provisioning, Instances host, Catalog catalog)
        implements Resource<DatabaseKind.Settings, SqlApi.Details> {
    private static final int PARAMETERS_MAX = 100;
    private static final long BACKUP_INTERVAL_MIN = Duration.ofMinutes(1).toMillis();
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    @Override
    public DatabaseKind kind() {
        return DatabaseKind.KIND;
    }

    @Override
    public Collection<String> names() {
        return catalog.all().stream().map(Database::name).toList();
    }

    @Override
    public Optional<DatabaseKind.Settings> find(String name) {
        return catalog.find(name).map(this::settings);
    }

    private DatabaseKind.Settings settings(Database database) {
        Spec spec = database.spec();
        return new DatabaseKind.Settings(
                spec.home(),
                Declaration.written(spec.survival(), host.node().cluster()),
                database.major(),
                spec.parameters(),
                Amount.written(Duration.ofMillis(spec.backupIntervalMillis())),
                Amount.written(Duration.ofMillis(spec.retentionMillis())),
                spec.extensions());
    }

    @Override
    public SqlApi.Details status(Request request, String name) {
        Health health = provisioning.health(name);
        return details(
                health,
                host.peers().contents(health.database()).orElse(null),
                // Statements may have any data, also from rows that a reader cannot see.
                request.may(Login.KIND, Permission.Action.ADMIN, name)
                        ? host.peers().activity(health.database(), host.router().clients(health.database()))
                        : null);
    }

    @Override
    public List<Item<SqlApi.Details>> describe(Request request, List<String> names) {
        List<Database> found = catalog.all().stream()
                .filter(each -> names.contains(each.name()))
                .toList();
        Map<String, Map<String, InstanceStatus>> survey = host.peers().survey(found);
        return found.stream()
                .map(each -> kind().item(
                                each.name(),
                                settings(each),
                                details(new Health(each, survey.getOrDefault(each.id(), Map.of())), null, null)))
                .toList();
    }

    SqlApi.Details details(Health health, SqlApi.@Nullable Contents contents, @Nullable Activity activity) {
        List<Backup> backups = catalog.backups(health.database().id());
        return new SqlApi.Details(health.status(host.node().cluster().members(), backups), backups, contents, activity);
    }

    @Override
    public Optional<Quota> quota() {
        return Optional.of(new Quota(
                "postgres.databases-max",
                host.config().databasesMax(),
                catalog.all().size()));
    }

    private boolean hasBuckets() {
        return host.node().services().find(Buckets.class).isPresent();
    }

    /** A missing retention stays as it is, since a shorter one deletes backups. */
    @Override
    public DatabaseKind.Settings complete(DatabaseKind.Settings wanted, Optional<DatabaseKind.Settings> current) {
        Optional<Integer> major = Optional.ofNullable(wanted.major())
                .or(() -> current.map(DatabaseKind.Settings::major))
                .or(() -> provisioning.version(null).map(Map.Entry::getKey));
        String retention = Optional.ofNullable(wanted.retention())
                .or(() -> current.map(DatabaseKind.Settings::retention))
                .orElse(hasBuckets() ? "7d" : "0d");
        return new DatabaseKind.Settings(
                wanted.home(),
                wanted.survive(),
                major.orElse(null),
                wanted.parameters(),
                wanted.backupEvery(),
                retention,
                wanted.extensions());
    }

    /** It has no extensions, which are stored only once they exist. */
    private static Spec spec(DatabaseKind.Settings settings, Survival survival, Map<String, String> parameters) {
        return new Spec(
                settings.home(),
                survival,
                parameters,
                Amount.duration(settings.backupEvery()).toMillis(),
                Amount.duration(Objects.requireNonNull(settings.retention(), "set by complete"))
                        .toMillis(),
                null);
    }

    @Override
    public void check(Request request, Change<DatabaseKind.Settings> change) {
        Optional<Database> old = catalog.find(change.name());
        Spec spec = spec(change.wanted(), Survival.NONE, change.wanted().parameters());
        spec.parameters().forEach((name, value) -> {
            if (old.filter(known -> value.equals(known.spec().parameters().get(name)))
                    .isEmpty()) {
                Parameters.requireAllowed(name, value, Denials.ofOwner(request.user(), "parameter " + name));
            }
        });
        // Removing a parameter needs the same permission as setting it.
        old.stream()
                .flatMap(known -> known.spec().parameters().keySet().stream())
                .filter(name -> !spec.parameters().containsKey(name))
                .forEach(name ->
                        Parameters.requireAllowed(name, "", Denials.ofOwner(request.user(), "parameter " + name)));
        Refusal.unless(
                spec.parameters().size() <= PARAMETERS_MAX,
                INVALID,
                "A database has at most " + PARAMETERS_MAX + " parameters.");
        Refusal.unless(
                spec.backupIntervalMillis() >= BACKUP_INTERVAL_MIN, INVALID, "Backups are at least a minute apart.");
        long retention = old.map(known -> known.spec().retentionMillis()).orElse(0L);
        Refusal.unless(spec.retentionMillis() <= retention || hasBuckets(), REFUSED, Maintenance.NO_FILES);
        // WAL has been dropped since those were taken.
        Refusal.unless(
                retention > 0
                        || spec.retentionMillis() == 0
                        || old.stream()
                                .allMatch(known -> catalog.backups(known.id()).isEmpty()),
                BUSY,
                "The old backups are still being deleted: try again.");
        Database next = old.map(known -> changed(known, change)).orElseGet(() -> plan(change));
        List<String> extensions = change.wanted().extensions();
        boolean isAsBefore = old.isPresent()
                && old.get().nodes().equals(next.nodes())
                && Objects.equals(old.get().spec().extensions(), extensions);
        if (extensions != null && !isAsBefore) {
            host.peers().extensions.requireAvailable(next, extensions);
        }
    }

    private Database plan(Change<DatabaseKind.Settings> change) {
        DatabaseKind.Settings wanted = change.wanted();
        return provisioning.plan(
                new SqlApi.Create(change.name(), null, null),
                wanted.major(),
                spec(wanted, Survival.parse(wanted.survive()), wanted.parameters()),
                null,
                change.residency());
    }

    private Database changed(Database old, Change<DatabaseKind.Settings> change) {
        DatabaseKind.Settings wanted = change.wanted();
        Survival survival = wanted.survive().equals(settings(old).survive())
                ? old.spec().survival()
                : Survival.parse(wanted.survive());
        Spec spec = spec(wanted, survival, wanted.parameters())
                .withExtensions(old.spec().extensions());
        List<String> nodes = old.nodes();
        if (!spec.placement().equals(old.spec().placement())
                || !change.residency()
                        .regions()
                        .equals(host.residencyOf(old.name()).regions())) {
            nodes = new Placer(
                            host.node().cluster(),
                            catalog.all(),
                            host.peers().versions().getOrDefault(old.major(), Set.of()),
                            change.residency())
                    .require(spec, nodes);
            provisioning.health(old.name()).requireSlotsOn(old.nodes());
        }
        Database next = old.with(spec, nodes);
        if (!spec.parameters().equals(old.spec().parameters())) {
            Collection<String> objections = host.peers().check(next);
            Refusal.unless(!objections.isEmpty(), UNAVAILABLE, "No replica could check the parameters.");
            objections.forEach(
                    objection -> Refusal.unless(objection.isEmpty(), REFUSED, Parameters.REJECTED + objection));
        }
        return next;
    }

    @Override
    public void apply(Request request, Change<DatabaseKind.Settings> change) {
        String name = change.name();
        if (change.current().isPresent()) {
            catalog.update(name, database -> changed(database, change));
        } else {
            create(change);
        }
        List<String> extensions = change.wanted().extensions();
        if (Objects.equals(extensions, catalog.require(name).spec().extensions())) {
            return;
        }
        if (extensions != null) {
            Poll.until(START_TIMEOUT, () -> Provisioning.hasStarted(provisioning.health(name)));
            host.peers().extensions.create(catalog.require(name), extensions);
        }
        catalog.update(name, database -> database.with(database.spec().withExtensions(extensions), database.nodes()));
    }

    /** Only a replica can check parameters, so a new database with some is deleted again if its first replica fails. */
    private void create(Change<DatabaseKind.Settings> change) {
        String name = change.name();
        catalog.create(plan(change), host.config().databasesMax());

        if (!change.wanted().parameters().isEmpty()) {
            try {
                Poll.until(START_TIMEOUT, () -> Provisioning.hasStarted(provisioning.health(name)));
            } catch (Refusal e) {
                // The request fails, so it must not leave the new database behind.
                catalog.delete(name);
                throw e;
            }
        }
    }

    @Override
    public void delete(Request request, String name) {
        Refusal.unless(
                !catalog.isRestoreSource(catalog.require(name).id()),
                REFUSED,
                "Another database is being restored from its backups.");
        Duration kept = host.node().settings().keepDeleted();
        // Its residency ends with it, after which nothing would keep its archive within those regions.
        if (kept.isZero() || host.residencyOf(name).restricts()) {
            catalog.delete(name);
            purge(name);
        } else {
            catalog.retain(name, host.node().environment().clock().unixMillis(), kept);
        }
    }

    @Override
    public void purge(String name) {
        host.node().state().catchUp();
        catalog.purge(each -> each.database().name().equals(name));
    }
}
