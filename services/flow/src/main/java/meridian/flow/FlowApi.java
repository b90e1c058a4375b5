package meridian.flow;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import java.util.Map;
import meridian.command.ApiCall;
import meridian.pipeline.Progress;
import meridian.pipeline.WorkerApi;
import org.jspecify.annotations.Nullable;

/** The actions on pipelines, besides those of {@link PipelineKind}. */
public final class FlowApi {
    public static final int PIPELINES_MAX = 200;
    public static final ApiCall<Deploy, Checked> CHECK = new ApiCall<>(
            "POST pipelines/check",
            "Checks a pipeline file, and whether it keeps the running version's state.",
            Deploy.class,
            Checked.class);

    public static final ApiCall<Deploy, Checked> RUN = new ApiCall<>(
            "POST pipelines/run",
            "Deploys a pipeline file, and keeps its text as a new version.",
            Deploy.class,
            Checked.class);

    public static final ApiCall<Packaging, Checked> PACKAGE = new ApiCall<>(
            "POST pipelines/package",
            "Deploys a pipeline file without running it, and writes its job jar to a bucket.",
            Packaging.class,
            Checked.class);
    public static final ApiCall<Sample, WorkerApi.Preview> PREVIEW = new ApiCall<>(
            "POST pipelines/preview",
            "Returns a pipeline's results for the first records, and writes nothing.",
            Sample.class,
            WorkerApi.Preview.class);

    public static final ApiCall<String, String[]> LOGS = ApiCall.named(
            "GET pipelines/{name}/logs", "Returns the newest log lines of a pipeline's workers.", String[].class);

    public static final ApiCall<String, VersionText[]> VERSIONS = ApiCall.named(
            "GET pipelines/{name}/versions", "Lists a pipeline's versions, with their files.", VersionText[].class);

    public static final ApiCall<String, Boolean> PAUSE = ApiCall.named(
            "POST pipelines/{name}/pause", "Stops a pipeline's worker, and keeps its state.", Boolean.class);

    public static final ApiCall<String, Boolean> RESUME = ApiCall.named(
            "POST pipelines/{name}/resume", "Continues a pipeline from its last checkpoint.", Boolean.class);

    public static final ApiCall<Replay, Boolean> REPLAY = new ApiCall<>(
            "POST pipelines/{name}/replay",
            "Discards a pipeline's state, and reads its sources again.",
            Replay.class,
            Boolean.class);

    public static final ApiCall<String, Boolean> STOP = ApiCall.named(
            "POST pipelines/{name}/stop",
            "Emits a pipeline's open windows, ends it, and discards its state.",
            Boolean.class);

    private FlowApi() {}

    public record Deploy(
            String text,

            @JsonPropertyDescription("A Flink cluster of flow.clusters, or empty for the nodes.")
            String cluster,

            @JsonPropertyDescription("Continue without the state that the change loses.")
            boolean discardState,

            @JsonPropertyDescription("Discard all state, and read the sources again.")
            boolean replay) {}

    public record Packaging(
            String text,

            @JsonPropertyDescription("The object to write, such as s3://jobs/sales.jar.")
            String to) {}

    public record Sample(String text, Map<String, List<String>> samples, int records) {}

    public record Replay(
            String name,

            @JsonPropertyDescription("Where topics and webhooks begin, in Unix time; -1 for their start.")
            long fromMillis) {}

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
            @Nullable PartError error) {}

    /** @param current whether the part still fails */
    public record PartError(String message, long millis, boolean current) {}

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
