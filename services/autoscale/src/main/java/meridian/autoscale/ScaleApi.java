package meridian.autoscale;

import java.util.List;
import meridian.autoscale.driver.Condition;
import meridian.autoscale.driver.InstanceStatus;
import meridian.autoscale.policy.Reading;
import meridian.command.ApiCall;
import meridian.component.application.Quota;
import meridian.server.config.InvalidConfigException.Problem;
import org.jspecify.annotations.Nullable;

/** The operations behind {@code meridian scale} and the console's page. */
public final class ScaleApi {
    public static final ApiCall<String, Applied> APPLY = call("apply", String.class, Applied.class);
    public static final ApiCall<Declared, Problem[]> CHECK = call("check", Declared.class, Problem[].class);
    public static final ApiCall<Boolean, Status[]> LIST = call("list", Boolean.class, Status[].class);
    public static final ApiCall<Selection, Details[]> SHOW = call("show", Selection.class, Details[].class);
    public static final ApiCall<String, String> FILE = call("file", String.class, String.class);
    public static final ApiCall<Resize, Boolean> SET = call("set", Resize.class, Boolean.class);
    public static final ApiCall<Selection, Boolean> PAUSE = call("pause", Selection.class, Boolean.class);
    public static final ApiCall<Selection, Boolean> RESUME = call("resume", Selection.class, Boolean.class);
    public static final ApiCall<String, Boolean> DELETE = call("delete", String.class, Boolean.class);
    public static final ApiCall<Tail, String[]> LOGS = call("logs", Tail.class, String[].class);

    public static final ApiCall<Boolean, Quota> QUOTA = Quota.call(APPLY.component());

    private ScaleApi() {}

    private static <Q, R> ApiCall<Q, R> call(String name, Class<Q> request, Class<R> response) {
        return new ApiCall<>("autoscale", name, request, response);
    }

    /** @param account the user of the target's application, which may not exist yet */
    public record Declared(String text, String account) {}

    public record Applied(String name, List<String> regions, boolean created, boolean paused) {}

    /** @param region null for all of the target's */
    public record Selection(String name, @Nullable String region) {}

    public record Resize(Selection selection, int size) {}

    public record Tail(String name, int lines) {}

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
