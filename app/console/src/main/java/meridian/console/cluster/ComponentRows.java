package meridian.console.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import meridian.base.Formats;
import meridian.component.ComponentStatus;
import meridian.component.ConsolePage;
import meridian.component.Problem;
import meridian.server.Json;

/** The overview's table of components. */
record ComponentRows(ClusterView view, List<Problem> problems, ArrayNode rows) {
    /** @param pages by the names of their components */
    static ArrayNode of(ClusterView view, List<Problem> problems, Map<String, ConsolePage> pages) {
        ComponentRows table = new ComponentRows(view, problems, Json.array());
        table.keys();
        pages.forEach(table::component);
        table.access();
        return table.rows;
    }

    /** @param state unless a problem says otherwise */
    private void add(String page, String title, String state, ConsolePage.Headline headline) {
        rows.addObject()
                .put("name", page)
                .put("title", title)
                .put(
                        "state",
                        problems.stream()
                                .filter(problem -> problem.page().equals(page))
                                .map(problem -> problem.severity().label())
                                .findFirst()
                                .orElse(state))
                .put("figure", headline.metric())
                .put("text", headline.text())
                .put("page", page);
    }

    private void component(String name, ConsolePage page) {
        List<ComponentStatus> statuses = view.up().stream()
                .flatMap(node -> Stream.ofNullable(node.components().get(name)))
                .toList();
        statuses.stream().max(Comparator.comparing(ComponentStatus::state)).ifPresent(worst -> {
            ComponentStatus.State state = worst.state();
            if (state.compareTo(ComponentStatus.State.IDLE) <= 0) {
                add(page.name(), page.title(), "unused", ConsolePage.Headline.NONE);
            } else {
                ConsolePage.Headline headline = page.headline()
                        .apply(statuses.stream().map(ComponentStatus::details).toList());
                if (state.isSettled()) {
                    add(page.name(), page.title(), "well", headline);
                } else {
                    add(page.name(), page.title(), "look", new ConsolePage.Headline(headline.metric(), state.label()));
                }
            }
        });
    }

    private void keys() {
        NodeView largest = view.up().stream()
                .max(Comparator.comparingLong(node -> node.number("databaseBytes")))
                .orElseGet(view::self);
        long bytes = largest.number("databaseBytes");
        long quota = Math.max(1, largest.number("quotaBytes"));
        add(
                "keys",
                "Keys",
                "well",
                new ConsolePage.Headline(
                        Formats.percent((double) bytes / quota) + " full",
                        Formats.bytes(bytes) + " of " + Formats.bytes(quota)));
    }

    private void access() {
        add(
                "access",
                "Access",
                "well",
                view.up().stream()
                        .map(node -> node.facts().at("/certificate/daysLeft"))
                        .filter(JsonNode::isNumber)
                        .map(JsonNode::asLong)
                        .min(Comparator.naturalOrder())
                        .map(days ->
                                new ConsolePage.Headline(Formats.count(days, "day"), "until a certificate expires"))
                        .orElse(new ConsolePage.Headline("", "no certificates: only this machine is served")));
    }
}
