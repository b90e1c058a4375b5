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
    public static final ApiCall<Query, Status> RUN = call("run", Query.class, Status.class);
    public static final ApiCall<String, Status> PROFILE = call("profile", String.class, Status.class);
    public static final ApiCall<NewView, Status> CREATE_VIEW = call("create-view", NewView.class, Status.class);

    /** Its result is a {@link Model}. */
    public static final ApiCall<NewModel, Status> CREATE_MODEL = call("create-model", NewModel.class, Status.class);

    /** Fails with the error of the job. */
    public static final ApiCall<String, Status> POLL = call("poll", String.class, Status.class);

    public static final ApiCall<String, Boolean> CANCEL = call("cancel", String.class, Boolean.class);

    /** The sources with a prefix that the user may read; objects only up to the next slash. */
    public static final ApiCall<String, String[]> SOURCES = call("sources", String.class, String[].class);

    public static final ApiCall<Boolean, View[]> VIEWS = call("views", Boolean.class, View[].class);
    public static final ApiCall<String, Boolean> DELETE_VIEW = call("delete-view", String.class, Boolean.class);
    public static final ApiCall<Saved, Boolean> SAVE_QUERY = call("save-query", Saved.class, Boolean.class);
    public static final ApiCall<Boolean, Saved[]> SAVED_QUERIES = call("saved-queries", Boolean.class, Saved[].class);
    public static final ApiCall<String, Boolean> DELETE_QUERY = call("delete-query", String.class, Boolean.class);
    public static final ApiCall<Dashboard, Boolean> SAVE_DASHBOARD =
            call("save-dashboard", Dashboard.class, Boolean.class);
    public static final ApiCall<Boolean, Dashboard[]> DASHBOARDS = call("dashboards", Boolean.class, Dashboard[].class);
    public static final ApiCall<String, Boolean> DELETE_DASHBOARD =
            call("delete-dashboard", String.class, Boolean.class);

    /** The newest version of each model for an empty name, all versions for a name, or the one of {@code NAME@VERSION}. */
    public static final ApiCall<String, Model[]> MODELS = call("models", String.class, Model[].class);

    public static final ApiCall<String, Boolean> DELETE_MODEL = call("delete-model", String.class, Boolean.class);

    private QueryApi() {}

    private static <Q, R> ApiCall<Q, R> call(String name, Class<Q> request, Class<R> response) {
        return new ApiCall<>("query", name, request, response);
    }

    public record Query(String sql, Task.ResultFormat format, int rowsMax) {}

    /**
     * @param data the next part of the result, in Base64
     * @param complete whether that was the last part; the node then forgets the job
     */
    public record Status(String id, QueryWorkerApi.Stage stage, String data, boolean complete) {}

    /**
     * @param sql empty for users who cannot change the view
     * @param owner who has created it; its sources are read with this user's permissions
     */
    public record View(
            String name, String sql, Map<String, Source.Mask> masks, String owner, List<ResultTable.Column> columns) {}

    /** @param unmask whether it may lack masks of the view that it replaces */
    public record NewView(String name, String sql, Map<String, Source.Mask> masks, boolean unmask) {}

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
