package meridian.messaging;

import java.util.List;
import meridian.command.ApiCall;
import meridian.messaging.protocol.ClientStatus;

/** The endpoint behind {@code meridian message top} and the console's page. */
public final class MessagingApi {
    public static final ApiCall<ApiCall.None, NodeStatus[]> TOP = ApiCall.of(
            "GET messaging/top",
            "Returns each node's load, busiest clients and most subscribed subjects.",
            NodeStatus[].class);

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
