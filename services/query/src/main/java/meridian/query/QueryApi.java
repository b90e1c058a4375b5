package meridian.query;

import java.util.List;
import java.util.Map;
import meridian.analysis.ModelCard;
import meridian.analysis.QueryWorkerApi;
import meridian.analysis.ResultTable;
import meridian.analysis.Task;
import meridian.analysis.TrainingOptions;
import meridian.command.ApiCall;
import meridian.pipeline.Source;
import org.jspecify.annotations.Nullable;

/** The operations behind {@code meridian query}, {@code meridian model} and the console's page. */
public final class QueryApi {
    // These start a job on the node that receives them. The client polls it there.
    public static final ApiCall<Query, Status> RUN =
            new ApiCall<>("POST queries/run", "Starts a job that runs a query.", Query.class, Status.class);

    public static final ApiCall<Profile, Status> PROFILE = new ApiCall<>(
            "POST queries/profile",
            "Starts a job that describes the columns of a query's result.",
            Profile.class,
            Status.class);

    public static final ApiCall<NewModel, Status> CREATE_MODEL = new ApiCall<>(
            "POST models/{name}",
            "Starts a job that trains or imports a new version of a model. Its result is the model.",
            NewModel.class,
            Status.class);

    public static final ApiCall<String, Status> POLL = ApiCall.named(
            "POST queries/{name}/poll",
            "Returns a job's progress and the next part of its result, or fails with its error.",
            Status.class);

    public static final ApiCall<String, Boolean> CANCEL =
            ApiCall.named("POST queries/{name}/cancel", "Cancels a job.", Boolean.class);

    public static final ApiCall<Prefix, String[]> SOURCES = new ApiCall<>(
            "GET queries/sources",
            "Lists the sources that you may read; objects only up to the next slash.",
            Prefix.class,
            String[].class);

    public static final ApiCall<String, Saved[]> PANELS = ApiCall.named(
            "GET dashboards/{name}/queries",
            "Returns the saved queries of a dashboard, which its readers may see.",
            Saved[].class);
    public static final ApiCall<ApiCall.None, Model[]> MODELS =
            ApiCall.of("GET models", "Lists the newest version of each model that you may read.", Model[].class);

    public static final ApiCall<String, Model[]> MODEL_VERSIONS = ApiCall.named(
            "GET models/{name}", "Returns all versions of a model, or the one of NAME@VERSION.", Model[].class);

    public static final ApiCall<String, Boolean> DELETE_MODEL = ApiCall.named(
            "DELETE models/{name}", "Deletes all versions of a model, or the one of NAME@VERSION.", Boolean.class);

    private QueryApi() {}

    public record Profile(String sql) {}

    public record Prefix(@Nullable String prefix) {}

    public record Query(String sql, Task.ResultFormat format, int rowsMax) {}

    /**
     * @param data the next part of the result, in Base64
     * @param complete whether that was the last part; the node then forgets the job
     */
    public record Status(String id, QueryWorkerApi.Stage stage, String data, boolean complete) {}

    /**
     * A view as it is stored.
     *
     * @param owner who has created it; its sources are read with this user's permissions
     */
    public record View(
            String name, String sql, Map<String, Source.Mask> masks, String owner, List<ResultTable.Column> columns) {}

    public enum ChartType {
        TABLE,
        LINE,
        BAR,
        SCATTER
    }

    public record Saved(String name, String sql, ChartType chart) {}

    /** @param queries the names of saved queries */
    public record Dashboard(String name, List<String> queries, long refreshSeconds) {}

    /**
     * @param source a query, or the URL of an ONNX file
     * @param options null for an ONNX file
     */
    public record NewModel(
            String name, String source, @Nullable TrainingOptions options) {}

    public record Model(String name, int version, String owner, long millis, String source, ModelCard card) {}
}
