package meridian.query;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.access.Permission.Action;
import meridian.analysis.ResultTable;
import meridian.api.Declaration;
import meridian.api.ResourceGrant;
import meridian.api.ResourceKind;
import meridian.api.ResourceKind.NoStatus;
import meridian.paxos.Content;
import meridian.pipeline.Source;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;
import meridian.telemetry.api.TelemetryTable;
import org.jspecify.annotations.Nullable;

/** Views, saved queries and dashboards as resources of the administration API. */
public final class CatalogKinds {
    public static final ResourceKind<ViewSpec, ViewStatus> VIEWS = new Views();
    public static final ResourceKind<QuerySpec, ResourceKind.NoStatus> SAVED_QUERIES = new SavedQueries();
    public static final ResourceKind<DashboardSpec, ResourceKind.NoStatus> DASHBOARDS = new Dashboards();

    static final int SQL_LENGTH_MAX = 32 << 10;
    private static final int PANELS_MAX = 24;

    private CatalogKinds() {}

    /** @param masks null for the current ones, so that a request that forgets them reveals nothing */
    public record ViewSpec(String sql, @Nullable Map<String, String> masks) {}

    /** @param owner who has last changed its query or lifted a mask; its sources are read with this user's permissions */
    public record ViewStatus(String owner, List<ResultTable.Column> columns, Map<String, Source.Mask> masks) {}

    public record QuerySpec(String sql, String chart) {}

    /** @param refresh in seconds, such as {@code 60s} */
    public record DashboardSpec(List<String> queries, String refresh) {}

    private abstract static class Definitions<S, T> extends ResourceKind<S, T> {
        Definitions(String noun, String plural, String permission, Class<T> status) {
            super(plural, noun, permission, status);
        }

        static String readSql(Fields fields) {
            String sql = fields.required("sql", Kinds.TEXT, "The query. In a command, - reads it from standard input.");
            fields.check(
                    !sql.isBlank() && sql.length() <= SQL_LENGTH_MAX,
                    "sql",
                    "a query has 1 to " + SQL_LENGTH_MAX + " characters");
            return sql;
        }

        @Override
        public Content content() {
            return Content.STATELESS;
        }

        @Override
        public Optional<String> nameProblem(String name) {
            return Optional.of(
                            "a name begins with a letter, and has up to 63 lower-case letters, digits, dashes and underscores")
                    .filter(_ -> !name.matches("[a-z][a-z0-9_-]{0,62}"));
        }
    }

    private static final class Views extends Definitions<ViewSpec, ViewStatus> {
        Views() {
            super("view", "views", Catalog.VIEW, ViewStatus.class);
        }

        @Override
        public Optional<String> nameProblem(String name) {
            return TelemetryTable.queriedAs(name)
                    .map(_ -> "this is the name of a table of telemetry")
                    .or(() -> super.nameProblem(name));
        }

        @Override
        protected ViewSpec read(Fields fields, Declaration declaration) {
            String sql = readSql(fields);
            Map<String, String> masks = new TreeMap<>();
            fields.namedValues(
                            "masks",
                            Kind.oneOf(Source.Mask.class),
                            "By column: hash, last4 or redact (default: the current ones).")
                    .forEach((column, mask) -> masks.put(column, Kind.written(mask)));
            return new ViewSpec(sql, declaration.settings().get("masks").isNothing() ? null : masks);
        }

        /** It gets the current columns of its sources. */
        @Override
        public boolean appliesUnchanged(ViewSpec wanted) {
            return true;
        }

        @Override
        public List<ResourceGrant> grants(String name) {
            return List.of(grant(Action.READ, name));
        }
    }

    private static final class SavedQueries extends Definitions<QuerySpec, ResourceKind.NoStatus> {
        SavedQueries() {
            super("saved query", "saved-queries", Catalog.DASHBOARD, NoStatus.class);
        }

        @Override
        protected QuerySpec read(Fields fields, Declaration declaration) {
            return new QuerySpec(
                    readSql(fields),
                    Kind.written(fields.value(
                            "chart", Kind.oneOf(QueryApi.ChartType.class), "table", "table, line, bar or scatter.")));
        }
    }

    private static final class Dashboards extends Definitions<DashboardSpec, ResourceKind.NoStatus> {
        Dashboards() {
            super("dashboard", "dashboards", Catalog.DASHBOARD, NoStatus.class);
        }

        @Override
        protected DashboardSpec read(Fields fields, Declaration declaration) {
            List<String> queries = fields.values("queries", Kinds.TEXT, "The names of saved queries.");
            long seconds = fields.value("refresh", Kinds.DURATION, "1m", "The refresh interval.")
                    .toSeconds();
            fields.check(
                    !queries.isEmpty() && queries.size() <= PANELS_MAX,
                    "queries",
                    "a dashboard has 1 to " + PANELS_MAX + " queries");
            fields.check(
                    seconds >= 1 && seconds <= Duration.ofDays(1).toSeconds(),
                    "refresh",
                    "the interval is from 1s to 24h");
            return new DashboardSpec(queries.stream().distinct().toList(), seconds + "s");
        }
    }
}
