package meridian.flow;

import java.util.List;
import java.util.Map;
import java.util.Set;
import meridian.command.ApiCall;
import meridian.pipeline.Progress;
import meridian.pipeline.WorkerApi;
import meridian.server.config.InvalidConfigException.Problem;
import org.jspecify.annotations.Nullable;

/** The operations behind {@code meridian flow}, and the console's data. */
public final class FlowApi {
    public static final int PIPELINES_MAX = 200;
    public static final ApiCall<Deploy, Checked> CHECK = new ApiCall<>("flow", "check", Deploy.class, Checked.class);
    public static final ApiCall<Declared, Problem[]> PLAN =
            new ApiCall<>("flow", "plan", Declared.class, Problem[].class);
    public static final ApiCall<Deploy, Checked> RUN = new ApiCall<>("flow", "run", Deploy.class, Checked.class);
    public static final ApiCall<Sample, WorkerApi.Preview> PREVIEW =
            new ApiCall<>("flow", "preview", Sample.class, WorkerApi.Preview.class);
    public static final ApiCall<Boolean, Status[]> LIST = new ApiCall<>("flow", "list", Boolean.class, Status[].class);
    public static final ApiCall<String, Status> STATUS = new ApiCall<>("flow", "status", String.class, Status.class);
    public static final ApiCall<String, String[]> LOGS = new ApiCall<>("flow", "logs", String.class, String[].class);
    public static final ApiCall<String, VersionText[]> VERSIONS =
            new ApiCall<>("flow", "versions", String.class, VersionText[].class);
    public static final ApiCall<String, Boolean> PAUSE = new ApiCall<>("flow", "pause", String.class, Boolean.class);
    public static final ApiCall<String, Boolean> RESUME = new ApiCall<>("flow", "resume", String.class, Boolean.class);
    public static final ApiCall<Replay, Boolean> REPLAY = new ApiCall<>("flow", "replay", Replay.class, Boolean.class);
    public static final ApiCall<String, Boolean> STOP = new ApiCall<>("flow", "stop", String.class, Boolean.class);
    public static final ApiCall<String, Boolean> DELETE = new ApiCall<>("flow", "delete", String.class, Boolean.class);
    public static final ApiCall<NamedConnection, Boolean> SET_CONNECTION =
            new ApiCall<>("flow", "set-connection", NamedConnection.class, Boolean.class);
    public static final ApiCall<Boolean, NamedConnection[]> LIST_CONNECTIONS =
            new ApiCall<>("flow", "list-connections", Boolean.class, NamedConnection[].class);
    public static final ApiCall<String, Boolean> DELETE_CONNECTION =
            new ApiCall<>("flow", "delete-connection", String.class, Boolean.class);

    private FlowApi() {}

    public record Deploy(String text, String cluster, boolean discardState, boolean replay) {}

    /**
     * A check for an application file.
     *
     * @param pending the resources that will exist, such as {@code topics/orders}
     */
    public record Declared(String text, Set<String> pending) {}

    public record Sample(String text, Map<String, List<String>> samples, int records) {}

    public record Replay(String name, long fromMillis) {}

    public record NamedConnection(String name, String url, String secret, String header) {}

    public record VersionText(int number, String owner, long millis, String text) {}

    /**
     * @param continues whether an earlier version has state
     * @param lost the state that this text cannot restore
     * @param added the state that begins empty
     */
    public record Checked(
            String name,
            int version,
            boolean batch,
            List<Part> parts,
            boolean continues,
            List<String> lost,
            List<String> added) {}

    /**
     * A source, a step or a sink.
     *
     * @param id such as {@code sources.orders}
     * @param values see {@link Progress}
     */
    public record Part(
            String id,
            String description,
            String guarantee,
            List<String> inputs,
            Map<String, String> columns,
            Map<String, Long> values,
            Progress.@Nullable PartError error) {}

    /** Times are in Unix time, and 0 if there is none. */
    public record Status(
            String name,
            String id,
            int version,
            String owner,
            boolean batch,
            PipelineState state,
            String reason,
            String node,
            String cluster,
            long checkpointMillis,
            long nextRunMillis,
            String lastError,
            long lastErrorMillis,
            List<Part> parts) {}
}
