package meridian.telemetry.alert;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import meridian.component.NodeContext;
import meridian.server.EndpointClient;
import meridian.server.Json;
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
        String status = firing ? "firing" : "resolved";
        ObjectNode alert = Json.object()
                .put("startsAt", Instant.ofEpochMilli(state.startedMillis()).toString());
        alert.putObject("labels")
                .put("alertname", name)
                .put("application", application)
                .put("cluster", cluster);
        alert.putObject("annotations").put("summary", state.summary());
        if (!firing) {
            alert.put(
                    "endsAt",
                    Instant.ofEpochMilli(Math.max(state.startedMillis(), state.sinceMillis()))
                            .toString());
        }
        if (needsRepetition(receiver)) {
            client.send("POST", "/api/v2/alerts", List.of(alert), TIMEOUT);
        } else {
            ObjectNode message = Json.object()
                    .put("version", "4")
                    .put("status", status)
                    .put("receiver", receiver)
                    .put("groupKey", application + "/" + name)
                    .put("text", "[%s] %s of %s: %s".formatted(status, name, application, state.summary()));
            message.set("commonLabels", alert.get("labels"));
            message.set("commonAnnotations", alert.get("annotations"));
            message.putArray("alerts").add(alert.put("status", status));
            client.send("POST", "", message, TIMEOUT);
        }
    }

    @Override
    public void close() {
        clients.values().forEach(EndpointClient::close);
    }
}
