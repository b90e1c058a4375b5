package meridian.console.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import meridian.component.NodeReport;
import meridian.console.cluster.NodeQueries;
import meridian.server.AdminResponse;
import meridian.server.Json;

/** The effective configuration of all nodes, the source of each value, and the differences between nodes. */
public record SettingsPage(NodeReport report) {
    /** Topic of the node query. */
    public static final String ABOUT = "settings";

    private static final Pattern SECRET = Pattern.compile("(?i)(password|jaas|secret)[\\w.-]*['\"]?\\s*[:=]");
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** This node's effective settings. */
    public JsonNode publish() {
        ArrayNode entries = Json.array();
        for (NodeReport.Setting setting : report.settings()) {
            ObjectNode entry = entries.addObject()
                    .put("key", setting.key())
                    .put(
                            "value",
                            setting.given()
                                    .map(given -> withoutSecrets(given.text()))
                                    .orElse(setting.fallback()))
                    .put("default", setting.fallback())
                    .put("source", source(setting));
            setting.given().ifPresent(given -> entry.put("line", given.line()));
            entry.put("meaning", setting.meaning());
        }
        return entries;
    }

    /** Passwords are in separate files, except in properties passed through to the Kafka broker. */
    static String withoutSecrets(String text) {
        return SECRET.matcher(text).find() ? "(not shown: it holds a password)" : text;
    }

    private static String source(NodeReport.Setting setting) {
        return setting.given()
                .map(given -> given.text().contains("${env:") ? "environment" : "file")
                .orElse("default");
    }

    public AdminResponse show(NodeQueries nodes) {
        Map<String, JsonNode> reported = nodes.forPage(ABOUT, Json.object(), TIMEOUT);
        ObjectNode page = Json.object();
        ArrayNode all = page.putArray("nodes");
        Map<String, Set<String>> values = new LinkedHashMap<>();
        reported.forEach((node, entries) -> {
            all.addObject().put("id", node).set("entries", entries);
            entries.forEach(entry -> values.computeIfAbsent(entry.path("key").asText(), _ -> new HashSet<>())
                    .add(entry.path("value").asText()));
        });
        ArrayNode differences = page.putArray("differences");
        values.forEach((key, found) -> {
            if (found.size() > 1 && !isOfOneNode(key)) {
                differences.add(key);
            }
        });
        return AdminResponse.json(AdminResponse.OK, page);
    }

    /** A node's identity and listen addresses always differ between nodes. */
    private static boolean isOfOneNode(String key) {
        return key.startsWith("node.") || key.endsWith("listen") || key.contains(".tls.");
    }
}
