package meridian.api;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import meridian.command.ApiClient;
import meridian.command.ClusterConnection;
import meridian.server.Json;

/** Sends the requests for one kind of resource, in a command. */
public record ResourceClient<T>(ResourceKind<?, T> kind, ClusterConnection cluster) {
    /** The first request for a resource may start its component, and some changes wait for other processes. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

    /** Follows the pages until it has this many. */
    public List<Item<T>> list(String after, int limit) {
        List<Item<T>> items = new ArrayList<>();
        String next = after;
        do {
            JsonNode page = send(
                    "GET",
                    kind.plural(),
                    Json.object()
                            .put("after", next)
                            .put("limit", Math.min(limit - items.size(), ResourceHandler.PAGE_MAX)),
                    Map.of());
            page.path("items").forEach(each -> items.add(item(each)));
            next = page.path("next").asText();
        } while (!next.isEmpty() && items.size() < limit);
        return items;
    }

    public Item<T> get(String name) {
        return item(send("GET", path(name), Json.object(), Map.of()));
    }

    public Item<T> create(String name, JsonNode spec, boolean dryRun) {
        return put(name, spec, Map.of("If-None-Match", "*"), dryRun);
    }

    /** @param version of the spec that this one replaces, or {@code *} for any */
    public Item<T> update(String name, JsonNode spec, String version, boolean dryRun) {
        return put(name, spec, Map.of("If-Match", version), dryRun);
    }

    private Item<T> put(String name, JsonNode spec, Map<String, String> headers, boolean dryRun) {
        return item(send("PUT", path(name) + (dryRun ? "?dry-run=true" : ""), spec, headers));
    }

    public void delete(String name) {
        send("DELETE", path(name), Json.object(), Map.of());
    }

    private String path(String name) {
        return kind.plural() + "/" + ApiClient.segment(name);
    }

    private JsonNode send(String method, String path, JsonNode body, Map<String, String> headers) {
        boolean mayWait = !method.equals("GET") || kind.startsAtFirstUse();
        return cluster.api()
                .send(method, path, body, headers, (mayWait ? cluster.waiting(START_TIMEOUT) : cluster).timeout());
    }

    private Item<T> item(JsonNode json) {
        return new Item<>(
                json.path("name").asText(),
                json.hasNonNull("spec") ? json.get("spec") : null,
                Json.MAPPER.convertValue(json.get("status"), kind.status()),
                json.path("version").textValue());
    }
}
