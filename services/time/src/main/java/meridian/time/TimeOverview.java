package meridian.time;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import meridian.base.NodeId;
import meridian.component.ConsolePage;
import meridian.component.Formats;
import meridian.component.Problem;

/** Clock findings for {@code doctor} and the console, from the documents of {@link TimeJson}. */
final class TimeOverview {
    static final double MILLIS_PER_SECOND = 1e3;

    private TimeOverview() {}

    static List<Problem> problems(NodeId node, JsonNode clock, boolean starting) {
        if (clock.path("outvoted").asBoolean()) {
            return List.of(Problem.warning(
                            "The clock of " + node + " is wrong",
                            "The clocks of most nodes show another time, and the node uses theirs.")
                    .with("meridian time", "on its machine; shows the offset"));
        }
        int servers = clock.path("sources").size();
        return servers == 0 || starting || clock.path("boundSeconds").isNumber()
                ? List.of()
                : List.of(Problem.warning(
                                "The clock of " + node + " is not synchronised",
                                "It polls " + Formats.count(servers, "server") + ": "
                                        + clock.path("reason").asText() + ".")
                        .with("meridian time", "on its machine; shows each server"));
    }

    static ConsolePage.Headline headline(List<JsonNode> all) {
        List<JsonNode> clocks =
                all.stream().filter(each -> !each.path("sources").isEmpty()).toList();
        if (clocks.isEmpty()) {
            return new ConsolePage.Headline("", "no time servers; uses the machines' clocks");
        }
        double bound = clocks.stream()
                .mapToDouble(each -> each.path("boundSeconds").asDouble())
                .max()
                .orElse(0);
        JsonNode sources = clocks.getFirst().path("sources");
        long agreeing = sources.valueStream()
                .filter(source ->
                        List.of("chosen", "agrees").contains(source.path("mark").asText()))
                .count();
        return new ConsolePage.Headline(
                String.format(Locale.ROOT, "± %.1f ms", bound * MILLIS_PER_SECOND),
                agreeing + " of " + Formats.count(sources.size(), "server"));
    }
}
