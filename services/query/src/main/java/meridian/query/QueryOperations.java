package meridian.query;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.NOT_FOUND;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.access.Permission.Action;
import meridian.analysis.ModelCard;
import meridian.analysis.Task;
import meridian.analysis.TrainingOptions;
import meridian.api.Endpoints;
import meridian.api.Request;
import meridian.base.Disk;
import meridian.base.Spelling;
import meridian.cluster.ResourceType;
import meridian.cluster.Rpc;
import meridian.pipeline.ModelName;
import meridian.server.Refusal;

/** Serves {@link QueryApi}. The sources of a query are authorized as its worker asks for them: see {@link SourceAccess}. */
final class QueryOperations {

    private static final int TABLE_ROWS_MAX = 10_000;

    private static final int AUDITED_LENGTH = 500;

    private final Sources sources;
    private final QueryJobs jobs;
    private final Disk disk;

    QueryOperations(Sources sources, QueryJobs jobs) {
        this.sources = sources;
        this.jobs = jobs;
        this.disk = sources.node().environment().disk();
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
        sources.node()
                .api()
                .forAllUsers()
                .read(
                        QueryApi.SOURCES,
                        (request, wanted) -> sources.names(
                                        request.user(), Objects.requireNonNullElse(wanted.prefix(), ""))
                                .toArray(String[]::new));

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
        if (sql.length() > CatalogKinds.SQL_LENGTH_MAX) {
            throw new Refusal(INVALID, "A query has at most " + CatalogKinds.SQL_LENGTH_MAX + " characters.");
        }
        return sql;
    }

    /** Even a query without sources takes a worker. */
    private QueryApi.Status run(Request request, String sql, Task task) {
        request.require(
                limited(sql)
                        .substring(
                                0,
                                !sources.node().residencies().table().restrictsAny()
                                        ? Math.min(sql.length(), AUDITED_LENGTH)
                                        : 0),
                Optional.of("Permission denied: your roles grant nothing.")
                        .filter(_ -> !request.user().hasAnyPermission()));
        return jobs.start(request, task, _ -> {});
    }

    private QueryApi.Status createModel(Request request, QueryApi.NewModel model) {
        request.require(ModelName.KIND, Action.ADMIN, model.name());
        sources.models().requireCapacity(ModelName.parse(model.name()));
        TrainingOptions options = model.options();
        String source = limited(model.source());
        return jobs.start(request, options == null ? new Task.Import(source) : new Task.Train(source, options), job -> {
            request.require(ModelName.KIND, Action.ADMIN, model.name());
            job.access.requireExportable(ResourceType.MODEL.id(model.name()));
            QueryApi.Model stored =
                    sources.models().add(model, request.owner(), job.description(ModelCard.class), job.data);
            disk.replace(
                    job.result, Rpc.Codec.json(QueryApi.Model.class).encode().apply(stored));
        });
    }

    private List<ModelName> versions(Request request, Action needed, String name) {
        ModelName model = ModelName.parse(name);
        request.require(ModelName.KIND, needed, model.name());
        List<ModelName> versions = sources.models().versions(model);
        if (versions.isEmpty()) {
            throw new Refusal(
                    NOT_FOUND, Spelling.unknown("model", name, sources.models().names(request.user())));
        }
        return versions;
    }
}
