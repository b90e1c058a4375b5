package meridian.query;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.access.Authorizer;
import meridian.access.Permission.Action;
import meridian.analysis.ModelCard;
import meridian.analysis.ResultTable;
import meridian.analysis.Task;
import meridian.analysis.TrainingOptions;
import meridian.base.Disk;
import meridian.base.Spelling;
import meridian.cluster.Rpc;
import meridian.component.Formats;
import meridian.component.api.Endpoints;
import meridian.component.api.Request;
import meridian.pipeline.ModelName;
import meridian.pipeline.Source;
import meridian.server.Refusal;

/** Serves {@link QueryApi}. The sources of a query are authorized as its worker asks for them: see {@link SourceAccess}. */
final class QueryOperations {
    private static final int SQL_LENGTH_MAX = 32 << 10;
    private static final int TABLE_ROWS_MAX = 10_000;
    private static final int PANELS_MAX = 24;
    private static final int AUDITED_LENGTH = 500;
    private static final int DESCRIPTION_BYTES_MAX = 64 << 10;

    private final Sources sources;
    private final QueryJobs jobs;
    private final Disk disk;
    private final Catalog<QueryApi.View> views;
    private final Catalog<QueryApi.Saved> saved;
    private final Catalog<QueryApi.Dashboard> dashboards;

    QueryOperations(Sources sources, QueryJobs jobs) {
        this.sources = sources;
        this.jobs = jobs;
        this.disk = sources.node().environment().disk();
        this.views = sources.views();
        this.saved = new Catalog<>(sources.node().state(), "saved query", Catalog.DASHBOARD, QueryApi.Saved.class);
        this.dashboards =
                new Catalog<>(sources.node().state(), "dashboard", Catalog.DASHBOARD, QueryApi.Dashboard.class);
    }

    void register(Endpoints api) {
        api.read(
                QueryApi.RUN,
                (request, query) -> run(
                        request,
                        query.sql(),
                        new Task.Query(query.sql(), query.format(), Math.clamp(query.rowsMax(), 0, TABLE_ROWS_MAX))));
        api.read(QueryApi.PROFILE, (request, query) -> run(request, query.sql(), new Task.Profile(query.sql())));
        api.local(QueryApi.POLL, jobs::poll);
        api.local(QueryApi.CANCEL, jobs::cancel);
        api.read(
                QueryApi.SOURCES,
                (request, wanted) -> sources.names(request.user(), Objects.requireNonNullElse(wanted.prefix(), ""))
                        .toArray(String[]::new));

        api.audited(QueryApi.CREATE_VIEW, this::createView);
        api.read(
                QueryApi.VIEWS,
                (request, _) -> views.readable(request.user()).values().stream()
                        .map(view -> request.may(Catalog.VIEW, Action.ADMIN, view.name())
                                ? view
                                : new QueryApi.View(view.name(), "", view.masks(), view.owner(), view.columns()))
                        .toArray(QueryApi.View[]::new));
        api.audited(QueryApi.DELETE_VIEW, views::delete);

        api.audited(
                QueryApi.SAVE_QUERY,
                (request, query) -> saved.put(
                        request,
                        query.name(),
                        new QueryApi.Saved(
                                query.name(),
                                limited(query.sql()),
                                Objects.requireNonNullElse(query.chart(), QueryApi.ChartType.TABLE))));
        api.read(QueryApi.SAVED_QUERIES, (request, _) -> {
            synchronized (Catalog.LISTING) {
                return savedQueries(request.user());
            }
        });
        api.audited(QueryApi.DELETE_QUERY, this::deleteQuery);
        api.audited(QueryApi.SAVE_DASHBOARD, this::saveDashboard);
        api.read(
                QueryApi.DASHBOARDS,
                (request, _) -> dashboards.readable(request.user()).values().toArray(QueryApi.Dashboard[]::new));
        api.audited(QueryApi.DELETE_DASHBOARD, dashboards::delete);

        api.audited(QueryApi.CREATE_MODEL, this::createModel);
        api.read(
                QueryApi.MODELS,
                (request, _) -> describe(sources.models().names(request.user()).stream()
                        .flatMap(each -> sources.models().find(each).stream())));
        api.read(QueryApi.MODEL_VERSIONS, (request, name) -> describe(versions(request, Action.READ, name).stream()));
        api.audited(QueryApi.DELETE_MODEL, (request, name) -> {
            versions(request, Action.ADMIN, name).forEach(sources.models()::delete);
            return true;
        });
    }

    private QueryApi.Model[] describe(Stream<ModelName> models) {
        return models.map(sources.models()::describe).toArray(QueryApi.Model[]::new);
    }

    private static String limited(String sql) {
        if (sql.length() > SQL_LENGTH_MAX) {
            throw new Refusal("A query has at most " + SQL_LENGTH_MAX + " characters.");
        }
        return sql;
    }

    /** Even a query without sources takes a worker. */
    private QueryApi.Status run(Request request, String sql, Task task) {
        request.require(
                limited(sql).substring(0, Math.min(sql.length(), AUDITED_LENGTH)),
                Optional.of("Permission denied: your roles grant nothing.")
                        .filter(_ -> !request.user().hasAnyPermission()));
        return jobs.start(request, task, _ -> {});
    }

    /** The query is planned first, with the permissions of the new owner. */
    private QueryApi.Status createView(Request request, QueryApi.NewView view) {
        views.requireWritable(request, view.name());
        Map<String, Source.Mask> masks = Map.copyOf(view.masks());
        return jobs.start(request, new Task.Query(limited(view.sql()), Task.ResultFormat.TABLE, 0), job -> {
            if (job.access.hasUsedView(view.name())) {
                throw new Refusal("View \"" + view.name() + "\" would depend on itself.");
            }
            List<ResultTable.Column> columns = result(job, ResultTable.class).columns();
            checkMasks(view, columns.stream().map(ResultTable.Column::name).toList());
            views.put(
                    request,
                    view.name(),
                    new QueryApi.View(
                            view.name(),
                            view.sql(),
                            masks,
                            request.owner(),
                            columns.stream()
                                    .map(column -> masks.containsKey(column.name())
                                            ? new ResultTable.Column(column.name(), "VARCHAR")
                                            : column)
                                    .toList()));
        });
    }

    /** DuckDB numbers repeated names, and _value is the JSON of all fields. */
    static boolean reveals(String column, String masked) {
        // Unless it is possessive, each repetition of a group takes stack space.
        return column.matches("(?i)(_value|" + Pattern.quote(masked) + ")(_\\d++)*+");
    }

    private void checkMasks(QueryApi.NewView view, List<String> columns) {
        Set<String> masked = view.masks().keySet();
        for (String name : masked) {
            if (!columns.contains(name)) {
                throw new Refusal(Spelling.unknown("column", name, columns));
            }
            columns.stream()
                    .filter(other -> !masked.contains(other) && reveals(other, name))
                    .forEach(other -> {
                        throw new Refusal("Column \"" + other + "\" would reveal \"" + name
                                + "\": leave it out or mask it, or rename it if it is unrelated.");
                    });
        }
        List<String> dropped = views.find(view.name()).stream()
                .flatMap(old -> old.masks().keySet().stream())
                .filter(name -> !masked.contains(name))
                .sorted()
                .toList();
        if (!dropped.isEmpty() && !view.unmask()) {
            throw new Refusal("The view masks " + Formats.list(dropped) + ": repeat --mask, or add --unmask.");
        }
    }

    /** A dashboard's readers see its queries, and run them with their own permissions. */
    private QueryApi.Saved[] savedQueries(Authorizer user) {
        Map<String, QueryApi.Saved> all = saved.readable(user);
        dashboards.readable(user).values().stream()
                .flatMap(each -> each.queries().stream())
                .distinct()
                .forEach(name -> saved.find(name).ifPresent(query -> all.put(name, query)));
        return all.values().toArray(QueryApi.Saved[]::new);
    }

    private boolean deleteQuery(Request request, String name) {
        request.require(Catalog.DASHBOARD, Action.ADMIN, name);
        dashboards.readable(request.user()).values().stream()
                .filter(each -> each.queries().contains(name))
                .forEach(each -> {
                    throw new Refusal("Dashboard \"" + each.name() + "\" shows this query.");
                });
        return saved.delete(request, name);
    }

    private boolean saveDashboard(Request request, QueryApi.Dashboard dashboard) {
        if (dashboard.queries().isEmpty()
                || dashboard.queries().size() > PANELS_MAX
                || dashboard.refreshSeconds() < 1
                || dashboard.refreshSeconds() > Duration.ofDays(1).toSeconds()) {
            throw new Refusal(
                    "A dashboard has 1 to " + PANELS_MAX + " queries, and a refresh interval from 1s to 24h.");
        }
        return dashboards.put(
                request,
                dashboard.name(),
                new QueryApi.Dashboard(
                        dashboard.name(),
                        dashboard.queries().stream()
                                .distinct()
                                .map(name ->
                                        saved.get(request, Action.READ, name).name())
                                .toList(),
                        dashboard.refreshSeconds()));
    }

    private QueryApi.Status createModel(Request request, QueryApi.NewModel model) {
        request.require(ModelName.KIND, Action.ADMIN, model.name());
        sources.models().requireCapacity(ModelName.parse(model.name()));
        TrainingOptions options = model.options();
        String source = limited(model.source());
        return jobs.start(request, options == null ? new Task.Import(source) : new Task.Train(source, options), job -> {
            request.require(ModelName.KIND, Action.ADMIN, model.name());
            QueryApi.Model stored =
                    sources.models().add(model, request.owner(), result(job, ModelCard.class), job.data);
            disk.replace(
                    job.result, Rpc.Codec.json(QueryApi.Model.class).encode().apply(stored));
        });
    }

    private List<ModelName> versions(Request request, Action needed, String name) {
        ModelName model = ModelName.parse(name);
        request.require(ModelName.KIND, needed, model.name());
        List<ModelName> versions = sources.models().versions(model);
        if (versions.isEmpty()) {
            throw new Refusal(Spelling.unknown("model", name, sources.models().names(request.user())));
        }
        return versions;
    }

    private <T> T result(QueryJob job, Class<T> type) {
        if (disk.size(job.result) > DESCRIPTION_BYTES_MAX) {
            throw new Refusal(
                    "The names of its columns and classes exceed " + Formats.bytes(DESCRIPTION_BYTES_MAX) + ".");
        }
        return Rpc.Codec.json(type).decode().apply(disk.read(job.result));
    }
}
