package meridian.server;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The beginning or the end of an alert, in the JSON of Prometheus' Alertmanager.
 *
 * @param endsMillis empty while it fires
 */
public record AlertMessage(Map<String, String> labels, String summary, long startsMillis, OptionalLong endsMillis) {
    /** Returns it as Alertmanager receives it. */
    public ObjectNode alert() {
        ObjectNode alert =
                Json.object().put("startsAt", Instant.ofEpochMilli(startsMillis).toString());
        alert.set("labels", Json.tree(new TreeMap<>(labels)));
        alert.putObject("annotations").put("summary", summary);
        endsMillis.ifPresent(end -> alert.put(
                "endsAt", Instant.ofEpochMilli(Math.max(startsMillis, end)).toString()));
        return alert;
    }

    /**
     * Returns it as Alertmanager sends it to a webhook, with the field {@code text} that chat services show.
     *
     * @param key the same for the beginning and the end
     * @param subject precedes the summary in the text
     */
    public ObjectNode forWebhook(String receiver, String key, String subject) {
        String status = endsMillis.isEmpty() ? "firing" : "resolved";
        ObjectNode alert = alert();
        ObjectNode message = Json.object()
                .put("version", "4")
                .put("status", status)
                .put("receiver", receiver)
                .put("groupKey", key)
                .put("text", "[%s] %s: %s".formatted(status, subject, summary));
        message.set("commonLabels", alert.get("labels"));
        message.set("commonAnnotations", alert.get("annotations"));
        message.putArray("alerts").add(alert.put("status", status));
        return message;
    }
}
