package meridian.time.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import meridian.command.Durations;
import meridian.command.ExitCode;
import meridian.command.LocalNodes;
import meridian.command.OutputFormat;
import meridian.command.Screen;
import meridian.server.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "time",
        description = "Shows the synchronisation state and time sources of this machine's nodes.",
        footer = {
            "",
            "Each server has a mark: * selected, + agrees, x falseticker,",
            "? unusable. REACH has a bit for each of the last eight requests, in octal: 377 means that none was lost.",
            "",
            "Exits with 0 if all nodes respond and those with servers are synchronised, else with 1.",
            "",
            "Examples:",
            "  meridian time",
            "  meridian time --output json",
            "  meridian time query time.example.org",
            "  meridian time plot --minutes 30 -o time.svg"
        })
public final class TimeCommand implements Callable<Integer> {
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(2);

    @Mixin
    private final LocalNodes nodes;

    @Option(names = "--output", paramLabel = "FORMAT", description = "text or json (default: text).")
    private OutputFormat output = OutputFormat.text;

    private final Screen screen;

    TimeCommand(LocalNodes nodes, Screen screen) {
        this.nodes = nodes;
        this.screen = screen;
    }

    @Override
    public Integer call() {
        List<Seen> seen = new ArrayList<>();
        nodes.request("/status", RESPONSE_MAX)
                .forEach((node, status) ->
                        seen.add(new Seen(node, status.map(json -> json.at("/components/time/details")))));
        switch (output) {
            case json -> screen.json(json(seen));
            case text -> seen.forEach(this::show);
        }
        return seen.stream().allMatch(Seen::isWell) ? ExitCode.OK : ExitCode.FAILED;
    }

    private static ObjectNode json(List<Seen> seen) {
        ObjectNode root = Json.object();
        root.putArray("nodes").addAll(seen.stream().map(Seen::json).toList());
        return root;
    }

    private void show(Seen seen) {
        screen.print(seen.node() + ": " + seen.time().map(TimeCommand::summary).orElse("no answer"));
        List<List<String>> sources = seen.time().map(TimeCommand::rows).orElseGet(List::of);
        if (!sources.isEmpty()) {
            screen.table(sources);
        }
        seen.time().ifPresent(time -> time.path("peers").forEach(peer -> screen.print(other(peer))));
        seen.time().map(time -> time.path("ptp")).filter(JsonNode::isObject).ifPresent(ptp -> screen.print(ptp(ptp)));
        seen.time()
                .map(time -> time.path("served"))
                .filter(JsonNode::isObject)
                .ifPresent(served -> screen.print("  serving NTP on "
                        + served.path("listen").asText() + ": "
                        + served.path("answered").asLong() + " responses, "
                        + served.path("refused").asLong() + " rate-limited, "
                        + served.path("dropped").asLong() + " dropped"));
    }

    public static String summary(JsonNode time) {
        if (time.path("sources").isEmpty() && time.path("peers").isEmpty()) {
            return "has no time servers, and uses the machine's clock";
        }
        String bound = time.path("boundSeconds").isNumber()
                ? ", within "
                        + Durations.of(
                                Durations.ofSeconds(time.path("boundSeconds").asDouble()))
                : "";
        return time.path("state").asText() + bound + ": " + time.path("reason").asText();
    }

    /** A node's view of another node's clock. */
    static String other(JsonNode peer) {
        String node = "  clock of " + peer.path("node").asText() + ": ";
        return peer.path("offsetSeconds").isNumber()
                ? node + amount(peer, "offsetSeconds", Durations::signed) + " ± "
                        + amount(peer, "boundSeconds", Durations::of)
                        + (peer.path("agrees").asBoolean() ? "" : "; disagrees with the majority of nodes")
                : node + "unreachable";
    }

    /** A node's PTP status. */
    static String ptp(JsonNode ptp) {
        String port = "  ptp on " + ptp.path("interface").asText() + ": "
                + ptp.path("state").asText();
        return ptp.path("master").isTextual()
                ? port + " from " + ptp.path("master").asText() + ", grandmaster "
                        + ptp.path("grandmaster").asText() + ", steps: "
                        + ptp.path("steps").asInt()
                : port;
    }

    /** As chronyc shows its sources. */
    static List<List<String>> rows(JsonNode time) {
        List<List<String>> rows = new ArrayList<>();
        for (JsonNode source : time.path("sources")) {
            if (rows.isEmpty()) {
                rows.add(List.of(
                        "", "SERVER", "STRATUM", "POLL", "REACH", "LAST", "OFFSET", "DELAY", "JITTER", "BOUND",
                        "STAMPS", ""));
            }
            rows.add(row(source));
        }
        return rows;
    }

    private static List<String> row(JsonNode source) {
        return List.of(
                sign(source.path("mark").asText()),
                source.path("server").asText(),
                source.path("stratum").asText(),
                amount(source, "pollSeconds", Durations::of),
                Integer.toOctalString(source.path("reach").asInt()),
                amount(source, "sinceAnswerSeconds", Durations::of),
                amount(source, "offsetSeconds", Durations::signed),
                amount(source, "delaySeconds", Durations::of),
                amount(source, "jitterSeconds", Durations::of),
                amount(source, "boundSeconds", Durations::of),
                source.path("kernelStamps").asBoolean() ? "kernel" : "own",
                source.path("trouble").asText());
    }

    private static String sign(String mark) {
        return switch (mark) {
            case "chosen" -> "*";
            case "agrees" -> "+";
            case "lies" -> "x";
            default -> "?";
        };
    }

    private static String amount(JsonNode source, String field, Function<Duration, String> text) {
        JsonNode seconds = source.path(field);
        return seconds.isNumber() ? text.apply(Durations.ofSeconds(seconds.asDouble())) : "-";
    }

    /** A node, and its time status if it reports one. */
    private record Seen(String node, Optional<JsonNode> time) {
        boolean isWell() {
            return time.filter(known -> known.path("sources").isEmpty()
                            || known.path("boundSeconds").isNumber())
                    .isPresent();
        }

        ObjectNode json() {
            ObjectNode json = Json.object().put("id", node);
            json.set("time", time.orElse(null));
            return json;
        }
    }
}
