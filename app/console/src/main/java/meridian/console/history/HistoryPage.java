package meridian.console.history;

import static meridian.server.Refusal.Code.INVALID;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Clock;
import meridian.component.Chart;
import meridian.console.cluster.NodeQueries;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.Refusal;

/** Cluster-wide charts: the queried node aggregates the samples of all nodes. */
public record HistoryPage(History history, Clock clock) {
    /** Topic of the node query. */
    public static final String ABOUT = "history";

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final long LOOK_BACK = Duration.ofHours(3).toMillis();
    private static final int POINTS = 300;
    private static final int POINTS_MAX = 1000;
    private static final int METRICS_MAX = 12;

    /** Default number of charts. */
    private static final int METRICS = 6;

    /** This node's samples. */
    public JsonNode report(JsonNode question) {
        TimeGrid wanted = Json.MAPPER.convertValue(question.path("span"), TimeGrid.class);
        TimeGrid days = Json.MAPPER.convertValue(question.path("days"), TimeGrid.class);
        ObjectNode response = Json.object();
        for (JsonNode name : question.path("names")) {
            ObjectNode metric = response.putObject(name.asText());
            metric.set("values", write(history.values(name.asText(), wanted)));
            metric.set("days", write(history.values(name.asText(), days)));
            double now = history.latest().getOrDefault(name.asText(), Double.NaN);
            if (Double.isFinite(now)) {
                metric.put("now", now);
            }
        }
        return response;
    }

    private static ArrayNode write(Curve values) {
        ArrayNode array = Json.array();
        for (int i = 0; i < values.count(); i++) {
            if (Float.isFinite(values.get(i))) {
                array.add(values.get(i));
            } else {
                array.addNull();
            }
        }
        return array;
    }

    public AdminResponse names() {
        ObjectNode page = Json.object();
        ArrayNode names = page.putArray("names");
        history.charts().forEach(metric -> names.add(describe(metric)));
        return AdminResponse.json(AdminResponse.OK, page);
    }

    private static ObjectNode describe(Chart metric) {
        return Json.object()
                .put("name", metric.name())
                .put("title", metric.title())
                .put("unit", metric.unit());
    }

    public AdminResponse show(AdminRequest question, NodeQueries nodes) {
        long now = clock.unixMillis();
        long to = Math.min(number(question, "to", now), now);
        long from = Math.min(number(question, "from", to - LOOK_BACK), to);
        int points = Math.clamp(number(question, "points", POINTS), 1, POINTS_MAX);
        TimeGrid span = history.span(from, to, points);
        Optional<List<String>> names = question.parameter("names").map(text -> List.of(text.split(",", -1)));
        TimeGrid days = history.days();
        List<Chart> metrics = history.charts().stream()
                .filter(metric -> names.isEmpty() || names.get().contains(metric.name()))
                .limit(METRICS_MAX)
                .toList();
        ObjectNode requested = Json.object();
        metrics.forEach(metric -> requested.withArray("names").add(metric.name()));
        requested.set("span", Json.tree(span));
        requested.set("days", Json.tree(days));
        Map<String, JsonNode> reported = nodes.forPage(ABOUT, requested, TIMEOUT);
        Optional<String> node = question.parameter("node").filter(id -> !id.isEmpty());
        node.ifPresent(id -> reported.keySet().retainAll(List.of(id)));

        ObjectNode page = Json.object().put("step", span.step());
        ArrayNode series = page.putArray("series");
        metrics.stream()
                .map(metric -> Series.join(metric, reported.values(), span, days))
                .filter(each -> names.isPresent() || each.hasData())
                .limit(names.isPresent() ? METRICS_MAX : METRICS)
                .map(each -> each.describe(describe(each.metric()), now))
                .forEach(json -> series.add(node.map(id -> json.put("node", id)).orElse(json)));
        return AdminResponse.json(AdminResponse.OK, page);
    }

    private static long number(AdminRequest question, String name, long fallback) {
        try {
            return question.parameter(name).map(Long::parseLong).orElse(fallback);
        } catch (NumberFormatException e) {
            throw new Refusal(INVALID, name + " is not a number.", e);
        }
    }
}
