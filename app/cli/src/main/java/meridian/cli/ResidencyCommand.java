package meridian.cli;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import meridian.base.Formats;
import meridian.base.Poll;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.command.RemoteCommand;
import meridian.command.Waiting;
import meridian.component.ResidencyReport;
import meridian.server.Json;
import meridian.server.config.Kind;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        description = "Shows where each resource is stored now, and whether that complies with its residency.",
        footer = {"", "It fails unless all resources comply.", "", "Examples:", "  meridian region residency"})
final class ResidencyCommand extends RemoteCommand {
    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "Waits at most this long until all resources comply.")
    private int wait;

    @Mixin
    private final Output output = new Output(screen);

    @Override
    protected void run(ClusterConnection cluster) {
        if (wait > 0) {
            Poll.until(
                    Duration.ofSeconds(wait),
                    () -> Stream.of(Waiting.poll(() -> ResidencyReport.CALL.send(cluster), screen))
                            .allMatch(each -> each.complies() == ResidencyReport.Compliance.YES));
        }
        List<ResidencyReport> reports = List.of(ResidencyReport.CALL.send(cluster));
        List<List<String>> rows = new ArrayList<>(List.of(List.of("RESOURCE", "RESIDENCY", "STORED IN", "COMPLIES")));
        reports.forEach(each -> rows.add(List.of(
                each.resource().toString(),
                each.residency().describe() + (each.residency().strict() ? " (strict)" : ""),
                each.storedIn().isEmpty() ? "-" : String.join(", ", each.storedIn()),
                Kind.written(each.complies()) + (each.reason().isEmpty() ? "" : ": " + each.reason()))));
        output.print(() -> Json.tree(reports), () -> screen.table(rows));
        long others = reports.stream()
                .filter(each -> each.complies() != ResidencyReport.Compliance.YES)
                .count();
        if (others > 0) {
            throw new Failure("Compliance is not confirmed for " + Formats.count(others, "resource") + ".");
        }
    }
}
