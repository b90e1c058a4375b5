package meridian.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import meridian.command.ClusterCommand;
import meridian.command.ClusterConnection;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.component.ComponentStatus;
import meridian.component.ImpactReport;
import meridian.component.NodeReport;
import meridian.component.Problem;
import meridian.server.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        description = "Diagnoses problems in the cluster and suggests fixes.",
        footer = {
            "",
            "Exits with 1 if something has failed or is about to, otherwise with 0.",
            "",
            "Examples:",
            "  meridian doctor",
            "  meridian doctor --output json"
        })
final class DoctorCommand extends ClusterCommand implements Callable<Integer> {
    @Mixin
    private final Output output = new Output(screen);

    private final Set<String> notes = new TreeSet<>();

    @Override
    public Integer call() {
        List<Problem> problems = examine();
        if (!output.isTable()) {
            output.print(Json.object()
                    .putPOJO("notes", notes)
                    .putPOJO("problems", problems.stream().map(Problem::toJson).toList()));
        } else if (problems.isEmpty()) {
            screen.print(
                    "Nothing is wrong with quorum, disks, clocks, certificates, file limits, versions, ports and components.");
        } else {
            for (int i = 0; i < problems.size(); i++) {
                show(i + 1, problems.get(i));
            }
        }
        if (output.isTable()) {
            notes.forEach(screen::print);
        }
        return problems.stream().anyMatch(DoctorCommand::isCritical) ? ExitCode.FAILED : ExitCode.OK;
    }

    private static boolean isCritical(Problem problem) {
        return problem.severity() == Problem.Severity.CRITICAL;
    }

    private void show(int number, Problem problem) {
        screen.print(number + ". " + (isCritical(problem) ? "CRITICAL: " : "") + problem.title());
        screen.print("   " + problem.text());
        problem.remedy().ifPresent(remedy -> screen.print("   $ " + remedy.command() + "    # " + remedy.note()));
    }

    /** The console's problems, worst first; then client-side checks, and checks that a test cluster may ignore. */
    private List<Problem> examine() {
        try {
            return remote.with(this::examine);
        } catch (Failure e) {
            return List.of(Problem.critical("The cluster cannot be queried", String.valueOf(e.getMessage()))
                    .with("journalctl -u meridian -n 20", "if a node does not start; the end of its log shows why"));
        }
    }

    private List<Problem> examine(ClusterConnection connection) {
        JsonNode cluster = NodeReport.OF_CLUSTER.send(connection);
        List<String> regions = cluster.path("nodes")
                .valueStream()
                .map(node -> node.path("region").asText())
                .filter(region -> !region.isEmpty())
                .distinct()
                .sorted()
                .toList();
        ImpactReport impact = ImpactReport.fetch(connection, regions);
        List<JsonNode> up = cluster.path("nodes")
                .valueStream()
                .filter(node -> node.has("members"))
                .toList();
        up.stream()
                .flatMap(node -> ComponentStatus.allOf(node).values().stream())
                .map(status -> status.details().path("note").asText())
                .filter(note -> !note.isEmpty())
                .forEach(notes::add);
        return Stream.of(
                        cluster.path("problems").valueStream().map(Problem::parse),
                        up.stream().flatMap(DoctorCommand::ports),
                        up.stream().limit(1).flatMap(DoctorCommand::voters),
                        regions.stream().flatMap(region -> new RegionAdvice(impact, region).problems()))
                .flatMap(each -> each)
                .sorted(Comparator.comparing(Problem::severity))
                .toList();
    }

    private static Stream<Problem> ports(JsonNode node) {
        String id = node.path("id").asText();
        return node.path("members")
                .valueStream()
                .filter(member -> member.path("id").asText().equals(id))
                .map(member -> RemoteOptions.parse(member.path("client").asText()))
                .filter(address -> !RemoteOptions.accepts(address))
                .map(address -> Problem.warning(
                        id + " runs, but " + address + " cannot be reached from here",
                        "Clients cannot fail over to it. Check firewalls and client.listen."));
    }

    private static Stream<Problem> voters(JsonNode node) {
        long voters = node.path("members")
                .valueStream()
                .filter(member -> !member.path("learner").asBoolean())
                .count();
        return voters > 1 && voters % 2 == 1
                ? Stream.empty()
                : Stream.of(Problem.advice(
                        "The cluster survives the loss of " + (voters - 1) / 2 + " of " + voters + " voters",
                        "Run three or five: see meridian member add --help."));
    }
}
