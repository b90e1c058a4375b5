package meridian.postgres;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.base.Poll;
import meridian.base.Randomness;
import meridian.cluster.Cluster;
import meridian.cluster.ClusterMember;
import meridian.cluster.Residency;
import meridian.cluster.Survival;
import meridian.component.Buckets;
import meridian.postgres.catalog.Backup;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.Password;
import meridian.postgres.catalog.Spec;
import meridian.postgres.failover.Topology;
import meridian.postgres.proxy.Frontend;
import meridian.postgres.server.Installation;
import meridian.postgres.server.Login;
import meridian.server.Refusal;
import meridian.server.config.InvalidConfigException;
import org.jspecify.annotations.Nullable;

/** Creates databases, empty or from a backup. It checks no permissions. */
record Provisioning(Instances host) implements Frontend.Servers {
    private static final Pattern NAME = Pattern.compile(Database.NAME);
    private static final DateTimeFormatter TIMESTAMP = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd HH:mm:ss.SSSSSS'+00'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    static final int INITIAL_TIMELINE = 1;

    /** For a database from another cluster, whose regions this one may lack. */
    Spec adapt(String name, Spec spec, int major) {
        Residency residency = host.residencyOf(name);
        boolean fits = new Placer(
                                host.node().cluster(),
                                List.of(),
                                host.peers().versions().getOrDefault(major, Set.of()),
                                residency)
                        .place(spec, List.of(), _ -> false)
                        .isPresent()
                && residency.allows(spec.home());
        return fits
                ? spec
                : new Spec(
                        residency.home(usual().home()),
                        residency.restricts() ? Survival.NODE : usual().survival(),
                        spec.parameters(),
                        spec.backupIntervalMillis(),
                        spec.retentionMillis(),
                        spec.extensions());
    }

    private Spec usual() {
        Cluster cluster = host.node().cluster();
        return Spec.usual(
                cluster.self().region(),
                Survival.defaultFor(
                        cluster.members().stream().map(ClusterMember::site).toList()));
    }

    @Override
    public List<String> holders(List<String> servers, String database) {
        return host.peers()
                .holders(
                        servers.stream()
                                .flatMap(name -> host.catalog().find(name).stream())
                                .toList(),
                        database);
    }

    /** Returns when the server commits. Clients often open their first connections at the same time, so it does one thing at a time. */
    @Override
    public synchronized void ensure(String server, String database) {
        Refusal.unless(Bytes.utf8(database).length() <= Login.NAME_BYTES_MAX, INVALID, "Its name is too long.");
        if (host.catalog().find(server).isEmpty()) {
            add(new SqlApi.Create(server, null, null), null, usual(), null);
        }
        Refusal.unless(
                Poll.until(Duration.ofMinutes(1), () -> hasStarted(health(server))),
                REFUSED,
                "Database \"" + server + "\" did not start: see meridian sql show.");
        Refusal.unless(
                host.peers().ensure(host.catalog().require(server), database),
                REFUSED,
                "Its server has failed: see meridian sql logs " + server + ".");
    }

    /**
     * Returns whether the database accepts commits.
     *
     * @throws Refusal if it is new, and a replica has failed
     */
    static boolean hasStarted(Health health) {
        health.statuses()
                .values()
                .forEach(status -> Refusal.unless(
                        status.error().isEmpty()
                                || !health.database().topology().isNew(),
                        REFUSED,
                        status.error()));
        return health.commits();
    }

    Health health(String name) {
        Database database = host.catalog().require(name);
        return new Health(database, host.peers().survey(database));
    }

    /** Returns false if the source has no working primary, so that the archive may lack the last commits. */
    boolean restore(SqlApi.Recover request) {
        Optional<Instant> time = Optional.ofNullable(request.time()).map(this::pastTime);
        Health health = health(request.name());
        Database source = health.database();
        List<Backup> all = host.catalog().backups(source.id());
        Refusal.unless(!all.isEmpty(), REFUSED, "Database \"" + source.name() + "\" has no backup.");
        Backup backup = all.reversed().stream()
                .filter(each ->
                        time.isEmpty() || each.finishedMillis() <= time.get().toEpochMilli())
                .findFirst()
                .orElseThrow(() -> new Refusal(
                        REFUSED,
                        "The earliest restorable time is "
                                + Instant.ofEpochMilli(all.getFirst().finishedMillis()) + "."));
        Optional<String> end = health.commits() ? host.peers().archive(source) : Optional.empty();
        Map<String, String> target = time.map(found -> Map.of("recovery_target_time", TIMESTAMP.format(found)))
                .or(() -> end.map(lsn -> Map.of("recovery_target_lsn", lsn)))
                .orElse(Map.of());
        inheritResidency(source.name(), request.copy().name());
        add(
                request.copy(),
                source.major(),
                source.spec(),
                new Database.Origin(
                        source.name(), source.id(), backup, source.topology().epoch(), target));
        return !target.isEmpty();
    }

    private Instant pastTime(String text) {
        Instant time;
        try {
            time = Instant.parse(text);
        } catch (DateTimeParseException _) {
            throw invalidTime("expected a time such as 2026-01-31T12:00:00Z");
        }
        if (time.isBefore(Instant.EPOCH)) {
            throw invalidTime("is before 1970");
        }
        Instant now = Instant.ofEpochMilli(host.node().environment().clock().unixMillis());
        Refusal.unless(!time.truncatedTo(ChronoUnit.MILLIS).isAfter(now), INVALID, "The time is in the future.");
        return time;
    }

    private static InvalidConfigException invalidTime(String message) {
        return new InvalidConfigException(List.of(InvalidConfigException.Problem.at(0, "time", message)));
    }

    private void inheritResidency(String source, String copy) {
        requireValid(copy);
        if (host.residencyOf(source).restricts() && host.catalog().find(copy).isEmpty()) {
            host.node().residencies().set(DatabaseKind.KIND.id(copy), host.residencyOf(source), List.of(), false);
        }
    }

    static String newId(String name, Randomness randomness) {
        return "%s-%08x".formatted(name, (int) randomness.nextLong());
    }

    static void requireValid(String name) {
        Refusal.unless(
                NAME.matcher(name).matches(),
                INVALID,
                "A database's name has up to 40 lower-case letters, digits, - and _, a letter first, and is not postgres, template0 or template1.");
    }

    void add(SqlApi.Create request, @Nullable Integer wanted, Spec defaults, Database.@Nullable Origin origin) {
        host.catalog()
                .create(
                        plan(request, wanted, defaults, origin, host.residencyOf(request.name())),
                        host.config().databasesMax());
    }

    /** Returns the newest of the versions that most nodes have, with those nodes. */
    Optional<Map.Entry<Integer, Set<NodeId>>> version(@Nullable Integer wanted) {
        return host.peers().versions().descendingMap().entrySet().stream()
                .filter(each -> wanted == null || wanted.equals(each.getKey()))
                .max(Comparator.comparingInt(each -> each.getValue().size()));
    }

    /** Refuses a database for which too few nodes have PostgreSQL, and creates nothing. */
    Database plan(
            SqlApi.Create request,
            @Nullable Integer wanted,
            Spec defaults,
            Database.@Nullable Origin origin,
            Residency residency) {
        requireValid(request.name());
        String survive = Objects.requireNonNullElse(
                request.survive(), defaults.survival().word());
        Refusal.unless(survive.matches("region|zone|node|none"), INVALID, "A database survives region, zone or none.");
        host.node().diskAlarm().refusal().ifPresent(reason -> Refusal.unless(false, REFUSED, reason + "."));
        Spec spec = new Spec(
                Objects.requireNonNullElse(request.home(), defaults.home()),
                Survival.parse(survive),
                defaults.parameters(),
                defaults.backupIntervalMillis(),
                host.node().services().find(Buckets.class).isPresent() ? defaults.retentionMillis() : 0,
                defaults.extensions());
        Map.Entry<Integer, Set<NodeId>> version = version(wanted)
                .orElseThrow(() -> new Refusal(
                        REFUSED,
                        "No node has PostgreSQL" + (wanted == null ? "" : " " + wanted) + ". " + Installation.ADVICE));
        List<String> nodes = new Placer(host.node().cluster(), host.catalog().all(), version.getValue(), residency)
                .require(spec, List.of());
        String id = newId(request.name(), host.node().environment().randomness());
        // A recovery ends with a timeline of its own.
        Topology topology = Topology.after(origin == null ? INITIAL_TIMELINE : origin.timeline() + 1);
        return new Database(
                request.name(),
                id,
                Password.create(host.node().environment().randomness()),
                version.getKey(),
                origin,
                spec,
                nodes,
                topology);
    }
}
