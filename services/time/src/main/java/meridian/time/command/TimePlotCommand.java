package meridian.time.command;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.StreamSupport;
import meridian.command.BaseCommand;
import meridian.command.Failure;
import meridian.command.LocalNodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        description = "Plots the nodes' clock offsets from their machines, and their error bounds.",
        footer = {
            "",
            "The line is the node's clock minus its machine's; the band around it is the error bound, where known.",
            "A running node keeps one day of history.",
            "",
            "Exits with 1 if no node responds.",
            "",
            "Examples:",
            "  meridian time plot",
            "  meridian time plot --minutes 30 -o time.svg"
        })
final class TimePlotCommand extends BaseCommand implements Runnable {
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(5);

    @Mixin
    private final LocalNodes nodes = context.localNodes();

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description = "How many minutes to plot (default: ${DEFAULT-VALUE}).",
            defaultValue = "60")
    private int minutes;

    @Option(
            names = {"-o", "--file"},
            paramLabel = "FILE",
            description = "The SVG output file (default: ${DEFAULT-VALUE}).",
            defaultValue = "time.svg")
    private Path file = Path.of("time.svg");

    @Override
    public void run() {
        if (minutes < 1) {
            throw new Failure("--minutes " + minutes + " is not a valid range: give 1 or more.");
        }
        TimePlot plot = new TimePlot();
        Map<String, Optional<JsonNode>> histories = nodes.request("/api/time/history", RESPONSE_MAX);
        histories.forEach((node, history) -> history.ifPresent(known -> plot.add(node, latest(known.path("points")))));
        long drawn = histories.values().stream().filter(Optional::isPresent).count();
        if (drawn == 0) {
            throw new Failure("No node responds. Start them: ./meridian up");
        }
        disk.replace(file.toAbsolutePath(), plot.svg().getBytes(StandardCharsets.UTF_8));
        screen.print("Wrote " + file + ", with " + drawn + " of " + histories.size() + " nodes.");
    }

    /** Those of the last minutes, by the node's own clock. */
    private List<JsonNode> latest(JsonNode points) {
        double from = points.path(points.size() - 1).path(0).asDouble()
                - Duration.ofMinutes(minutes).toSeconds();
        return StreamSupport.stream(points.spliterator(), false)
                .filter(point -> point.path(0).asDouble() >= from)
                .toList();
    }
}
