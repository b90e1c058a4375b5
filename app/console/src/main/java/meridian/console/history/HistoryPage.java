package meridian.console.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Clock;
import meridian.component.Chart;
import meridian.component.HttpException;
import meridian.console.Json;
import meridian.console.cluster.NodeQueries;
import meridian.server.AdminResponse;
import meridian.server.AdminRequest;

/** Charts of the whole cluster: each node tells what it noted, and the one that was asked puts it together. */
public final class HistoryPage {
    /** What nodes are asked about. */
    public static final String ABOUT = "history";

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final long LOOK_BACK = Duration.ofHours(3).toMillis();
    private static final int POINTS = 300;
    private static final int POINTS_MAX = 1000;
    private static final int FIGURES_MAX = 12;

    /** How many are shown to who names none. */
    private static final int FIGURES = 6;

    private final History history;
    private final Clock clock;

    public HistoryPage(History history, Clock clock) {
        this.history = history;
        this.clock = clock;
    }

    /** What this node noted, for whoever draws the chart. */
    public JsonNode tell(JsonNode question) {
        TimeGrid wanted = span(question.path("span"));
        TimeGrid days = span(question.path("days"));
        ObjectNode answer = Json.object();
        for (JsonNode name : question.path("names")) {
            ObjectNode figure = answer.putObject(name.asText());
            figure.set("values", write(history.values(name.asText(), wanted)));
            figure.set("days", write(history.values(name.asText(), days)));
            double now = history.latest().getOrDefault(name.asText(), Double.NaN);
            if (Double.isFinite(now)) {
                figure.put("now", now);
            }
        }
        return answer;
    }

    private static ObjectNode write(TimeGrid span) {
        return Json.object().put("first", span.first()).put("step", span.step()).put("count", span.count());
    }

    private static TimeGrid span(JsonNode json) {
        return new TimeGrid(
                json.path("first").asLong(),
                json.path("step").asLong(),
                json.path("count").asInt());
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
        history.charts().forEach(figure -> names.add(describe(figure)));
        return AdminResponse.json(AdminResponse.OK, page);
    }

    private static ObjectNode describe(Chart figure) {
        return Json.object()
                .put("name", figure.name())
                .put("title", figure.title())
                .put("unit", figure.unit());
    }

    public AdminResponse show(AdminRequest question, NodeQueries nodes) {
        long now = clock.unixMillis();
        long to = Math.min(number(question, "to", now), now);
        long from = Math.min(number(question, "from", to - LOOK_BACK), to);
        int points = Math.clamp(number(question, "points", POINTS), 1, POINTS_MAX);
        TimeGrid span = history.span(from, to, points);
        Optional<List<String>> names = question.parameter("names").map(text -> List.of(text.split(",", -1)));
        TimeGrid days = history.days();
        List<Chart> figures = history.charts().stream()
                .filter(figure -> names.isEmpty() || names.get().contains(figure.name()))
                .limit(FIGURES_MAX)
                .toList();
        ObjectNode asked = Json.object();
        figures.forEach(figure -> asked.withArray("names").add(figure.name()));
        asked.set("span", write(span));
        asked.set("days", write(days));
        Map<String, JsonNode> told = ask(nodes, asked);
        Optional<String> node = question.parameter("node").filter(id -> !id.isEmpty());
        node.ifPresent(id -> told.keySet().retainAll(List.of(id)));

        ObjectNode page = Json.object().put("step", span.step());
        ArrayNode series = page.putArray("series");
        figures.stream()
                .map(figure -> Series.join(figure, told.values(), span, days))
                .filter(each -> names.isPresent() || each.saysSomething())
                .limit(names.isPresent() ? FIGURES_MAX : FIGURES)
                .map(each -> each.describe(describe(each.figure()), now))
                .forEach(json -> series.add(node.map(id -> json.put("node", id)).orElse(json)));
        return AdminResponse.json(AdminResponse.OK, page);
    }

    private static Map<String, JsonNode> ask(NodeQueries nodes, ObjectNode asked) {
        try {
            return nodes.ask(ABOUT, asked, TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HttpException(AdminResponse.UNAVAILABLE, "The node is stopping.");
        }
    }

    private static long number(AdminRequest question, String name, long fallback) {
        try {
            return question.parameter(name).map(Long::parseLong).orElse(fallback);
        } catch (NumberFormatException _) {
            throw new HttpException(AdminResponse.BAD_REQUEST, name + " is no number.");
        }
    }
}
