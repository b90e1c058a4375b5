package meridian.kafka;

import meridian.command.ApiCall;
import org.jspecify.annotations.Nullable;

/** The endpoints for consumer groups. Consumers create the groups, so they are not resources. */
public final class GroupApi {
    public static final ApiCall<ApiCall.None, Group[]> LIST =
            ApiCall.of("GET consumer-groups", "Lists the consumer groups that you may see.", Group[].class);

    public static final ApiCall<String, Progress[]> SHOW =
            ApiCall.named("GET consumer-groups/{name}", "Shows a group's offsets and lag.", Progress[].class);

    public static final ApiCall<Reset, Integer> RESET = new ApiCall<>(
            "POST consumer-groups/{name}/reset",
            "Resets all offsets of a group that has no members, and returns their number.",
            Reset.class,
            Integer.class);

    private GroupApi() {}

    /** @param lag null if it is unknown */
    public record Group(
            String name,
            String type,
            String state,
            @Nullable Long lag) {}

    /** @param position the committed offset */
    public record Progress(String topic, int partition, long position, long end, long lag) {}

    public record Reset(String name, Position to) {}

    public enum Position {
        EARLIEST,
        LATEST
    }
}
