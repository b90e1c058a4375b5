package meridian.postgres;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import meridian.access.Permission.Action;
import meridian.api.Declaration;
import meridian.api.ResourceGrant;
import meridian.api.ResourceKind;
import meridian.base.Amount;
import meridian.cluster.VoterPlacement;
import meridian.paxos.Content;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.PostgresConfig;
import meridian.postgres.server.Login;
import meridian.server.Refusal;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;
import org.jspecify.annotations.Nullable;

/** PostgreSQL databases as resources of the administration API. */
public final class DatabaseKind extends ResourceKind<DatabaseKind.Settings, SqlApi.Details> {
    public static final DatabaseKind KIND = new DatabaseKind();

    /** Null stands for a default that only a node knows. */
    public record Settings(
            String home,
            String survive,
            @Nullable Integer major,
            Map<String, String> parameters,
            String backupEvery,
            @Nullable String retention,
            @Nullable List<String> extensions) {}

    private DatabaseKind() {
        super("databases", "database", Login.KIND, SqlApi.Details.class);
    }

    @Override
    public Content content() {
        return Content.DATA;
    }

    @Override
    public boolean hasResidency() {
        return true;
    }

    @Override
    protected Settings read(Fields fields, Declaration declaration) {
        VoterPlacement placement = declaration.placement(fields);
        Optional<Integer> major = fields.optional(
                "major", Kinds.COUNT, "The major version of PostgreSQL (default: the newest that most nodes have).");
        Map<String, String> parameters = new TreeMap<>();
        fields.namedValues(
                        "parameters", Kinds.TEXT, "Parameters of PostgreSQL. `show` lists those that need a restart.")
                .forEach((name, value) -> parameters.put(name.toLowerCase(Locale.ROOT), value));
        parameters.values().removeIf(String::isEmpty);
        Duration interval = fields.value("backup-every", Kinds.PERIOD, "1d", "The interval of base backups.");
        Optional<Duration> retention = fields.optional(
                "retention",
                Kinds.PERIOD_OR_NONE,
                "How far back it can be restored. 0d turns backups off, and deletes them (default: 7d, and then unchanged).");
        List<String> extensions = fields.values(
                "extensions",
                PostgresConfig.EXTENSION,
                "Extensions that are created in it, such as postgis or vector.");
        return new Settings(
                placement.home(),
                placement.survival().word(),
                major.orElse(null),
                parameters,
                Amount.written(interval),
                retention.map(Amount::written).orElse(null),
                extensions.isEmpty() ? null : extensions.stream().distinct().toList());
    }

    @Override
    public Optional<String> nameProblem(String name) {
        return Optional.of(
                        "a name has up to 40 lower-case letters, digits, dashes and underscores, and is none of PostgreSQL's own")
                .filter(_ -> !name.matches(Database.NAME));
    }

    @Override
    public Set<String> immutableKeys() {
        return Set.of("survive", "major");
    }

    @Override
    public List<ResourceGrant> grants(String name) {
        return List.of(grant(Action.ADMIN, name));
    }

    @Override
    public Optional<String> pending(SqlApi.Details observed) {
        SqlApi.Status status = observed.status();
        String state = "Database \"" + status.name() + "\" is " + status.state().label();
        Refusal.unless(
                !status.primary().isEmpty()
                        || status.members().stream()
                                .allMatch(member -> member.error().isEmpty()),
                REFUSED,
                state + ": " + status.reason() + ". It is retried until you delete it.");
        return Optional.of(state + ".")
                .filter(_ -> status.state() != SqlApi.State.READY && status.state() != SqlApi.State.DEGRADED);
    }
}
