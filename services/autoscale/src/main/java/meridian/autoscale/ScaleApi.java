package meridian.autoscale;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import meridian.autoscale.driver.Condition;
import meridian.autoscale.policy.Reading;
import meridian.command.ApiCall;
import meridian.run.InstanceStatus;
import org.jspecify.annotations.Nullable;

/** The actions on targets, besides those of {@link TargetKind}, and the records of their status. */
public final class ScaleApi {
    public static final ApiCall<File, Applied> APPLY = new ApiCall<>(
            "POST targets/apply",
            "Creates or updates a target from its file, and keeps the text.",
            File.class,
            Applied.class);

    public static final ApiCall<String, String> FILE =
            ApiCall.named("GET targets/{name}/file", "Returns the file that was applied.", String.class);

    public static final ApiCall<Resize, Boolean> RESIZE = new ApiCall<>(
            "POST targets/{name}/resize",
            "Sets a target's size, and pauses its autoscaling.",
            Resize.class,
            Boolean.class);

    public static final ApiCall<Selection, Boolean> PAUSE = new ApiCall<>(
            "POST targets/{name}/pause",
            "Keeps a target at its current size. Failed instances are still replaced.",
            Selection.class,
            Boolean.class);

    public static final ApiCall<Selection, Boolean> RESUME = new ApiCall<>(
            "POST targets/{name}/resume", "Resumes a target's autoscaling.", Selection.class, Boolean.class);

    public static final ApiCall<Tail, String[]> LOGS = new ApiCall<>(
            "GET targets/{name}/logs",
            "Returns the newest output of a target's processes.",
            Tail.class,
            String[].class);

    private static final String REGION = "Only in this region (default: all).";

    private ScaleApi() {}

    /** If {@code home} or {@code survive} is set, they choose the target's regions. */
    public record File(
            String text, @Nullable String home, @Nullable String survive) {}

    public record Applied(String name, List<String> regions, boolean created, boolean paused) {}

    public record Selection(
            String name,
            @JsonPropertyDescription(REGION) @Nullable String region) {}

    public record Resize(
            String name,

            @JsonPropertyDescription("From the target's min to its max.")
            int size,

            @JsonPropertyDescription(REGION) @Nullable String region) {}

    public record Tail(
            String name,

            @JsonPropertyDescription("At most this many (default: 200).") @Nullable
            Integer lines) {}

    /** @param regions in a list, they lack the instances, signals and decisions */
    public record Regions(List<Details> regions) {}

    /** A target in one region. Sizes are null while they are unknown. */
    public record Status(
            String name,
            String region,
            String driver,
            int min,
            int max,
            @Nullable Integer desired,
            @Nullable Integer ready,
            Condition.State state,
            String reason,
            String controller) {}

    /** @param decisions the newest first */
    public record Details(Status status, String owner, Live live, List<Decision> decisions) {}

    /** What only the controller knows. */
    public record Live(
            Condition condition,
            @Nullable Integer ready,
            String forecast,
            List<Reading> readings,
            List<InstanceStatus> instances,
            List<Point> chart) {
        static Live of(Condition.State state, String reason) {
            return new Live(new Condition(state, reason), null, "", List.of(), List.of(), List.of());
        }
    }

    /** @param demand the load, in instances; null while a signal is missing */
    public record Point(long millis, @Nullable Double demand, int desired, int ready) {}

    /** A change of the desired size, with its inputs. */
    public record Decision(
            long millis,
            String node,
            int from,
            int to,
            String reason,
            List<Reading> readings,
            int scheduled,
            int forecast) {}
}
