package meridian.query;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import meridian.access.Authorizer;
import meridian.access.Permission.Action;
import meridian.analysis.ResultTable;
import meridian.analysis.Task;
import meridian.api.Api;
import meridian.api.Change;
import meridian.api.Denials;
import meridian.api.Item;
import meridian.api.Quota;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.api.ResourceKind;
import meridian.api.ResourceKind.NoStatus;
import meridian.base.Spelling;
import meridian.pipeline.Source;
import meridian.query.CatalogKinds.DashboardSpec;
import meridian.query.CatalogKinds.QuerySpec;
import meridian.query.CatalogKinds.ViewSpec;
import meridian.query.CatalogKinds.ViewStatus;
import meridian.server.Refusal;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/** Serves {@link CatalogKinds}. */
final class CatalogResources {
    private final QueryJobs jobs;
    private final Catalog<QueryApi.View> views;
    private final Catalog<QueryApi.Saved> saved;
    private final Catalog<QueryApi.Dashboard> dashboards;

    CatalogResources(Sources sources, QueryJobs jobs) {
        this.jobs = jobs;
        this.views = sources.views();
        this.saved = new Catalog<>(sources.node().state(), "saved query", Catalog.DASHBOARD, QueryApi.Saved.class);
        this.dashboards =
                new Catalog<>(sources.node().state(), "dashboard", Catalog.DASHBOARD, QueryApi.Dashboard.class);
    }

    void register(Api api) {
        api.serve(new Views());
        api.serve(new SavedQueries());
        api.serve(new Dashboards());
        api.forUsersOf(Catalog.DASHBOARD).read(QueryApi.PANELS, (request, name) -> {
            request.require(Catalog.DASHBOARD, Action.READ, name);
            return dashboards.find(name).orElseThrow(() -> Refusal.notFound("dashboard", name)).queries().stream()
                    .flatMap(query -> saved.find(query).stream())
                    .toArray(QueryApi.Saved[]::new);
        });
    }

    /** DuckDB numbers repeated names, and _value is the JSON of all fields. */
    static boolean reveals(String column, String masked) {
        // Unless it is possessive, each repetition of a group takes stack space.
        return column.matches("(?i)(_value|" + Pattern.quote(masked) + ")(_\\d++)*+");
    }

    /** @param <D> the definition as it is stored */
    private abstract static class Stored<D, S, T> implements Resource<S, T> {
        private final ResourceKind<S, T> kind;
        private final Catalog<D> catalog;

        Stored(ResourceKind<S, T> kind, Catalog<D> catalog) {
            this.kind = kind;
            this.catalog = catalog;
        }

        abstract S specOf(D definition);

        @Override
        public ResourceKind<S, T> kind() {
            return kind;
        }

        @Override
        public Collection<String> names() {
            return List.copyOf(catalog.all().keySet());
        }

        @Override
        public Optional<S> find(String name) {
            return catalog.find(name).map(this::specOf);
        }

        @Override
        public Optional<Quota> quota() {
            return Optional.of(catalog.quota());
        }

        @Override
        public void delete(Request request, String name) {
            catalog.delete(name);
        }
    }

    private final class Views extends Stored<QueryApi.View, ViewSpec, ViewStatus> {
        Views() {
            super(CatalogKinds.VIEWS, views);
        }

        @Override
        ViewSpec specOf(QueryApi.View view) {
            Map<String, String> masks = new TreeMap<>();
            view.masks().forEach((column, mask) -> masks.put(column, Kind.written(mask)));
            return new ViewSpec(view.sql(), masks);
        }

        /** Its query names sources that its readers may not know. */
        @Override
        public Optional<String> denial(Authorizer user, Use use, String name) {
            return Denials.of(user, Catalog.VIEW, use == Use.SEE ? Action.READ : Action.ADMIN, name);
        }

        @Override
        public ViewStatus status(Request request, String name) {
            return statusOf(views.find(name).orElseThrow(() -> Refusal.notFound("view", name)));
        }

        /** Reads each view once, so that a deletion meanwhile does not fail the list. */
        @Override
        public List<Item<ViewStatus>> describe(Request request, List<String> names) {
            return names.stream()
                    .flatMap(name -> views.find(name).stream())
                    .map(view -> kind().item(view.name(), specOf(view), statusOf(view)))
                    .toList();
        }

        private static ViewStatus statusOf(QueryApi.View view) {
            return new ViewStatus(view.owner(), view.columns(), view.masks());
        }

        @Override
        public ViewSpec complete(ViewSpec wanted, Optional<ViewSpec> current) {
            return wanted.masks() == null
                    ? new ViewSpec(wanted.sql(), current.map(ViewSpec::masks).orElse(Map.of()))
                    : wanted;
        }

        /** The sources of a view in an application file may not exist yet. */
        @Override
        public void check(Request request, Change<ViewSpec> change) {
            if (change.declared().isEmpty()) {
                plan(request, change, _ -> {});
            }
        }

        @Override
        public void apply(Request request, Change<ViewSpec> change) {
            plan(request, change, view -> views.put(view.name(), view));
        }

        /** Plans the query with the caller's permissions. A user who changes what the view reveals becomes its owner. */
        private void plan(Request request, Change<ViewSpec> change, Consumer<QueryApi.View> planned) {
            String name = change.name();
            String sql = change.wanted().sql();
            Map<String, Source.Mask> masks = new TreeMap<>();
            Objects.requireNonNull(change.wanted().masks(), "set by complete")
                    .forEach((column, mask) -> masks.put(column, Source.Mask.valueOf(mask.toUpperCase(Locale.ROOT))));
            String owner = views.find(name)
                    .filter(old -> old.sql().equals(sql)
                            && masks.entrySet().containsAll(old.masks().entrySet()))
                    .map(QueryApi.View::owner)
                    .orElseGet(request::owner);
            jobs.await(request, new Task.Query(sql, Task.ResultFormat.TABLE, 0), job -> {
                Refusal.unless(!job.access.hasUsedView(name), REFUSED, "View \"" + name + "\" would depend on itself.");
                List<ResultTable.Column> columns =
                        job.description(ResultTable.class).columns();
                checkMasks(
                        masks.keySet(),
                        columns.stream().map(ResultTable.Column::name).toList());
                request.require(Catalog.VIEW, Action.ADMIN, name);
                planned.accept(new QueryApi.View(
                        name,
                        sql,
                        masks,
                        owner,
                        columns.stream()
                                .map(column -> masks.containsKey(column.name())
                                        ? new ResultTable.Column(column.name(), "VARCHAR")
                                        : column)
                                .toList()));
            });
        }

        private static void checkMasks(Set<String> masked, List<String> columns) {
            for (String name : masked) {
                Refusal.unless(columns.contains(name), INVALID, Spelling.unknown("column", name, columns));
                for (String other : columns) {
                    Refusal.unless(
                            masked.contains(other) || !reveals(other, name),
                            INVALID,
                            "Column \"" + other + "\" would reveal \"" + name
                                    + "\": leave it out or mask it, or rename it if it is unrelated.");
                }
            }
        }
    }

    private final class SavedQueries extends Stored<QueryApi.Saved, QuerySpec, NoStatus> {
        SavedQueries() {
            super(CatalogKinds.SAVED_QUERIES, saved);
        }

        @Override
        QuerySpec specOf(QueryApi.Saved query) {
            return new QuerySpec(query.sql(), Kind.written(query.chart()));
        }

        @Override
        public NoStatus status(Request request, String name) {
            return new NoStatus();
        }

        @Override
        public void apply(Request request, Change<QuerySpec> change) {
            saved.put(
                    change.name(),
                    new QueryApi.Saved(
                            change.name(),
                            change.wanted().sql(),
                            QueryApi.ChartType.valueOf(change.wanted().chart().toUpperCase(Locale.ROOT))));
        }

        @Override
        public void delete(Request request, String name) {
            dashboards
                    .readable(request.user())
                    .values()
                    .forEach(each -> Refusal.unless(
                            !each.queries().contains(name),
                            REFUSED,
                            "Dashboard \"" + each.name() + "\" shows this query."));
            super.delete(request, name);
        }
    }

    private final class Dashboards extends Stored<QueryApi.Dashboard, DashboardSpec, NoStatus> {
        Dashboards() {
            super(CatalogKinds.DASHBOARDS, dashboards);
        }

        @Override
        DashboardSpec specOf(QueryApi.Dashboard dashboard) {
            return new DashboardSpec(dashboard.queries(), dashboard.refreshSeconds() + "s");
        }

        @Override
        public NoStatus status(Request request, String name) {
            return new NoStatus();
        }

        /** A dashboard shows its queries to its readers, so its author must be allowed to read them. */
        @Override
        public void check(Request request, Change<DashboardSpec> change) {
            for (String query : change.wanted().queries()) {
                request.require(Catalog.DASHBOARD, Action.READ, query);
                if (saved.find(query).isEmpty() && !change.declared().contains(CatalogKinds.SAVED_QUERIES.id(query))) {
                    throw new Refusal(
                            REFUSED,
                            Spelling.unknown(
                                    "saved query",
                                    query,
                                    saved.readable(request.user()).keySet()));
                }
            }
        }

        @Override
        public void apply(Request request, Change<DashboardSpec> change) {
            dashboards.put(
                    change.name(),
                    new QueryApi.Dashboard(
                            change.name(),
                            change.wanted().queries(),
                            Kinds.DURATION
                                    .parser()
                                    .apply(change.wanted().refresh())
                                    .toSeconds()));
        }
    }
}
