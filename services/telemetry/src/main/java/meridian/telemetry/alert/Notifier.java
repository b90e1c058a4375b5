package meridian.telemetry.alert;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import meridian.component.NodeContext;
import meridian.server.AlertMessage;
import meridian.server.EndpointClient;
import meridian.telemetry.spec.TelemetryConfig;

/** Sends notifications. A webhook gets the format that Alertmanager sends to its own, and a field {@code text} for chat services. */
final class Notifier implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final String cluster;
    private final Map<String, TelemetryConfig.Receiver> receivers;
    private final Map<String, EndpointClient> clients = new HashMap<>();

    Notifier(NodeContext node, Map<String, TelemetryConfig.Receiver> receivers) {
        this.cluster = node.locality().cluster();
        this.receivers = receivers;
        receivers.forEach((name, each) -> clients.put(
                name, new EndpointClient(each.endpoint(), node.environment().disk())));
    }

    /** Alertmanager resolves an alert that is not repeated. */
    boolean needsRepetition(String receiver) {
        return receivers.containsKey(receiver)
                && receivers.get(receiver).format() == TelemetryConfig.Format.ALERTMANAGER;
    }

    void send(String receiver, String application, String name, AlertState state, boolean firing)
            throws IOException, InterruptedException {
        EndpointClient client = clients.get(receiver);
        if (client == null) {
            if (firing) {
                throw new IOException("telemetry.receivers of this node lacks it");
            }
            return;
        }
        AlertMessage message = new AlertMessage(
                Map.of("alertname", name, "application", application, "cluster", cluster),
                state.summary(),
                state.startedMillis(),
                firing ? OptionalLong.empty() : OptionalLong.of(state.sinceMillis()));
        if (needsRepetition(receiver)) {
            client.send("POST", "/api/v2/alerts", List.of(message.alert()), TIMEOUT);
        } else {
            client.send(
                    "POST",
                    "",
                    message.forWebhook(receiver, application + "/" + name, name + " of " + application),
                    TIMEOUT);
        }
    }

    @Override
    public void close() {
        clients.values().forEach(EndpointClient::close);
    }
}
