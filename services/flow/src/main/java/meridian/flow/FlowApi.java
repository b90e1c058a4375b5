package meridian.flow;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Map;
import meridian.pipeline.Progress;
import meridian.pipeline.WorkerApi;
import org.jspecify.annotations.Nullable;

/** The operations behind {@code meridian flow}, and the console's data. */
public final class FlowApi {
    public static final Call<Deploy, Checked> CHECK = new Call<>("check", Deploy.class, Checked.class);
    public static final Call<Deploy, Checked> RUN = new Call<>("run", Deploy.class, Checked.class);
    public static final Call<Sample, WorkerApi.Preview> PREVIEW =
            new Call<>("preview", Sample.class, WorkerApi.Preview.class);
    public static final Call<Boolean, Status[]> LIST = new Call<>("list", Boolean.class, Status[].class);
    public static final Call<String, Status> STATUS = new Call<>("status", String.class, Status.class);
    public static final Call<String, String[]> LOGS = new Call<>("logs", String.class, String[].class);
    public static final Call<String, VersionText[]> VERSIONS =
            new Call<>("versions", String.class, VersionText[].class);
    public static final Call<String, Boolean> PAUSE = new Call<>("pause", String.class, Boolean.class);
    public static final Call<String, Boolean> RESUME = new Call<>("resume", String.class, Boolean.class);
    public static final Call<Replay, Boolean> REPLAY = new Call<>("replay", Replay.class, Boolean.class);
    public static final Call<String, Boolean> STOP = new Call<>("stop", String.class, Boolean.class);
    public static final Call<String, Boolean> DELETE = new Call<>("delete", String.class, Boolean.class);
    public static final Call<NamedConnection, Boolean> SET_CONNECTION =
            new Call<>("set-connection", NamedConnection.class, Boolean.class);
    public static final Call<Boolean, NamedConnection[]> LIST_CONNECTIONS =
            new Call<>("list-connections", Boolean.class, NamedConnection[].class);
    public static final Call<String, Boolean> DELETE_CONNECTION =
            new Call<>("delete-connection", String.class, Boolean.class);

    public static final ObjectMapper JSON = new ObjectMapper()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .setVisibility(PropertyAccessor.IS_GETTER, JsonAutoDetect.Visibility.NONE);

    private FlowApi() {}

    public record Call<Q, R>(String name, Class<Q> request, Class<R> response) {
        public String operation() {
            return "flow-" + name;
        }
    }

    public record Deploy(String text, String cluster, boolean discardState, boolean replay) {}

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
