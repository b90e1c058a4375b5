package meridian.console.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.ToDoubleFunction;
import meridian.component.Chart;

/**
 * One cluster-wide metric, aggregated from the nodes' samples.
 *
 * @param now the latest sample
 */
record Series(Chart metric, Curve values, Baseline usual, double now) {
    private static final long USUAL_STEP = Duration.ofMinutes(30).toMillis();

    /** Shown even when zero. */
    private static final List<String> ALWAYS = List.of("writes", "reads");

    static Series join(Chart metric, Collection<JsonNode> reported, TimeGrid span, TimeGrid days) {
        List<JsonNode> nodes =
                reported.stream().map(each -> each.path(metric.name())).toList();
        return new Series(
                metric,
                join(metric, nodes, "values", span),
                new Baseline(join(metric, nodes, "days", days)),
                join(metric, nodes, node -> number(node.path("now"))));
    }

    private static Curve join(Chart metric, List<JsonNode> nodes, String field, TimeGrid span) {
        return new Curve(
                span,
                index -> join(metric, nodes, node -> number(node.path(field).path(index))));
    }

    private static double join(Chart metric, List<JsonNode> nodes, ToDoubleFunction<JsonNode> value) {
        return nodes.stream().mapToDouble(value).reduce(Double.NaN, metric.across()::join);
    }

    private static double number(JsonNode json) {
        return json.isNumber() ? json.asDouble() : Double.NaN;
    }

    /** Whether the metric belongs to a feature in use. */
    boolean hasData() {
        for (int i = 0; i < values.count(); i++) {
            if (values.get(i) > 0) {
                return true;
            }
        }
        return ALWAYS.contains(metric.name());
    }

    ObjectNode describe(ObjectNode json, long at) {
        ArrayNode points = json.putArray("points");
        TimeGrid span = values.span();
        for (int i = 0; i < values.count(); i++) {
            ArrayNode point = points.addArray().add(span.time(i));
            if (Float.isNaN(values.get(i))) {
                point.addNull();
            } else {
                point.add(values.get(i));
            }
        }
        ArrayNode bands = json.putArray("usual");
        long last = span.time(Math.max(0, span.count() - 1));
        for (long time = span.first(); time < last + USUAL_STEP; time += USUAL_STEP) {
            long moment = Math.min(time, last);
            usual.at(moment)
                    .ifPresent(
                            band -> bands.addArray().add(moment).add(band.low()).add(band.high()));
        }
        if (Double.isFinite(now)) {
            json.put("now", now);
        }
        usual.at(at)
                .ifPresent(band ->
                        json.putObject("usualNow").put("low", band.low()).put("high", band.high()));
        return json;
    }
}
