package meridian.messaging;

import java.util.List;
import meridian.command.ApiCall;
import meridian.messaging.bridge.Bridge;
import meridian.messaging.bridge.Bridges;
import meridian.messaging.protocol.ClientStatus;

/** The operations behind {@code meridian message top} and {@code bridge}, and the console's page. */
public final class MessagingApi {
    public static final ApiCall<Boolean, NodeStatus[]> TOP =
            new ApiCall<>("messaging", "top", Boolean.class, NodeStatus[].class);
    public static final ApiCall<Bridge, Boolean> CREATE_BRIDGE =
            new ApiCall<>("messaging", "create-bridge", Bridge.class, Boolean.class);
    public static final ApiCall<String, Boolean> DELETE_BRIDGE =
            new ApiCall<>("messaging", "delete-bridge", String.class, Boolean.class);
    public static final ApiCall<Boolean, Bridges.Status[]> BRIDGES =
            new ApiCall<>("messaging", "bridges", Boolean.class, Bridges.Status[].class);

    private MessagingApi() {}

    /**
     * @param clients the busiest of the user's own; for root, of all
     * @param subjects those with the most subscriptions, of which the user may read
     */
    public record NodeStatus(
            String node, String region, Load load, List<ClientStatus> clients, List<Subscribed> subjects) {}

    /** Rates are messages per second, over the last second. */
    public record Load(
            int connections,
            int subscriptions,
            long receivedRate,
            long deliveredRate,
            long slowConsumers,
            long dropped) {}

    public record Subscribed(String subject, String queue, int subscriptions) {}
}
