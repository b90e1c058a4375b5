package meridian.time.command;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import meridian.command.BaseCommand;
import meridian.command.Durations;
import meridian.command.ExitCode;
import meridian.command.LocalNodes;
import meridian.command.Output;
import meridian.server.Json;
import meridian.time.TimeDetails;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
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
            "  meridian time query time.example.org"
        })
public final class TimeCommand extends BaseCommand implements Callable<Integer> {
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(2);

    @Mixin
    private final LocalNodes nodes = context.localNodes();

    @Mixin
    private final Output output = new Output(screen);

    @Override
    public Integer call() {
        List<Seen> seen = new ArrayList<>();
        nodes.request("/status", RESPONSE_MAX)
                .forEach((node, status) -> seen.add(new Seen(
                        node,
                        status.map(json -> json.at("/components/time/details"))
                                .filter(details -> !details.isEmpty())
                                .map(details -> Json.MAPPER.convertValue(details, TimeDetails.class)))));
        output.print(() -> Map.of("nodes", seen.stream().map(Seen::json).toList()), () -> seen.forEach(this::show));
        return seen.stream().allMatch(Seen::isWell) ? ExitCode.OK : ExitCode.FAILED;
    }

    private void show(Seen seen) {
        screen.print(seen.node() + ": " + seen.time().map(TimeCommand::summary).orElse("no answer"));
        List<List<String>> sources = seen.time().map(TimeCommand::rows).orElseGet(List::of);
        if (!sources.isEmpty()) {
            screen.table(sources);
        }
        seen.time().ifPresent(time -> time.peers().forEach(peer -> screen.print(other(peer))));
        seen.time().map(time -> time.ptp()).ifPresent(ptp -> screen.print(ptp(ptp)));
        seen.time()
                .map(time -> time.served())
                .ifPresent(served -> screen.print("  serving NTP on "
                        + served.listen() + ": "
                        + served.answered() + " responses, "
                        + served.refused() + " rate-limited, "
                        + served.dropped() + " dropped"));
    }

    public static String summary(TimeDetails time) {
        if (time.sources().isEmpty() && time.peers().isEmpty()) {
            return "has no time servers, and uses the machine's clock";
        }
        String bound =
                time.boundSeconds() != null ? ", within " + Durations.of(Durations.ofSeconds(time.boundSeconds())) : "";
        return time.state() + bound + ": " + time.reason();
    }

    /** A node's view of another node's clock. */
    static String other(TimeDetails.Peer peer) {
        String node = "  clock of " + peer.node() + ": ";
        return peer.offsetSeconds() != null
                ? node + amount(peer.offsetSeconds(), Durations::signed) + " ± "
                        + amount(peer.boundSeconds(), Durations::of)
                        + (peer.agrees() ? "" : "; disagrees with the majority of nodes")
                : node + "unreachable";
    }

    /** A node's PTP status. */
    static String ptp(TimeDetails.Ptp ptp) {
        String port = "  ptp on " + ptp.card() + ": " + ptp.state();
        return ptp.master() != null
                ? port + " from " + ptp.master() + ", grandmaster " + ptp.grandmaster() + ", steps: " + ptp.steps()
                : port;
    }

    /** As chronyc shows its sources. */
    static List<List<String>> rows(TimeDetails time) {
        List<List<String>> rows = new ArrayList<>();
        for (TimeDetails.Source source : time.sources()) {
            if (rows.isEmpty()) {
                rows.add(List.of(
                        "", "SERVER", "STRATUM", "POLL", "REACH", "LAST", "OFFSET", "DELAY", "JITTER", "BOUND",
                        "STAMPS", ""));
            }
            rows.add(row(source));
        }
        return rows;
    }

    private static List<String> row(TimeDetails.Source source) {
        return List.of(
                sign(source.mark()),
                source.server(),
                Integer.toString(source.stratum()),
                amount(source.pollSeconds(), Durations::of),
                Integer.toOctalString(source.reach()),
                amount(source.sinceAnswerSeconds(), Durations::of),
                amount(source.offsetSeconds(), Durations::signed),
                amount(source.delaySeconds(), Durations::of),
                amount(source.jitterSeconds(), Durations::of),
                amount(source.boundSeconds(), Durations::of),
                source.kernelStamps() ? "kernel" : "own",
                source.error());
    }

    private static String sign(String mark) {
        return switch (mark) {
            case "chosen" -> "*";
            case "agrees" -> "+";
            case "lies" -> "x";
            default -> "?";
        };
    }

    private static String amount(@Nullable Double seconds, Function<Duration, String> text) {
        return seconds != null ? text.apply(Durations.ofSeconds(seconds)) : "-";
    }

    /** A node, and its time status if it reports one. */
    private record Seen(String node, Optional<TimeDetails> time) {
        boolean isWell() {
            return time.filter(known -> known.sources().isEmpty() || known.boundSeconds() != null)
                    .isPresent();
        }

        ObjectNode json() {
            ObjectNode json = Json.object().put("id", node);
            json.set("time", time.map(Json::tree).orElse(null));
            return json;
        }
    }
}
