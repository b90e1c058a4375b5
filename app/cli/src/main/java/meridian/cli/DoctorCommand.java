package meridian.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import meridian.command.ClusterConnection;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.command.Json;
import meridian.command.OutputFormat;
import meridian.command.Remote;
import meridian.command.Screen;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "doctor",
        description = "Looks for trouble in the cluster, and says what to do first.",
        footer = {
            "",
            "Exits with 1 if something is broken or about to be, else with 0.",
            "",
            "Examples:",
            "  meridian doctor",
            "  meridian doctor --output json"
        })
final class DoctorCommand implements Callable<Integer> {
    private static final String BAD = "bad";

    @Mixin
    private final Remote remote;

    @Option(names = "--output", paramLabel = "FORMAT", description = "text or json (default: text).")
    private OutputFormat output = OutputFormat.text;

    private final Screen screen;

    DoctorCommand(Remote remote, Screen screen) {
        this.remote = remote;
        this.screen = screen;
    }

    @Override
    public Integer call() {
        List<JsonNode> problems = examine();
        if (output == OutputFormat.json) {
            screen.json(Json.object().set("problems", Json.array().addAll(problems)));
        } else if (problems.isEmpty()) {
            screen.say(
                    "Nothing is wrong with quorum, disks, clocks, certificates, file limits, versions, ports and backups.");
        } else {
            for (int i = 0; i < problems.size(); i++) {
                show(i + 1, problems.get(i));
            }
        }
        return problems.stream().anyMatch(DoctorCommand::isBad) ? ExitCode.FAILED : ExitCode.OK;
    }

    private static boolean isBad(JsonNode problem) {
        return problem.path("severity").asText().equals(BAD);
    }

    private void show(int number, JsonNode problem) {
        screen.say(number + ". " + (isBad(problem) ? "CRITICAL: " : "")
                + problem.path("title").asText());
        screen.say("   " + problem.path("text").asText());
        if (problem.has("command")) {
            screen.say("   $ " + problem.path("command").asText() + "   # "
                    + problem.path("commandNote").asText());
        }
    }

    /** What the console shows, the worst first; then what only a client sees, and what a cluster for trials may do without. */
    private List<JsonNode> examine() {
        JsonNode cluster;
        try {
            cluster = remote.with(ClusterConnection::inspect);
        } catch (Failure e) {
            return List.of(problem("The cluster cannot be asked", String.valueOf(e.getMessage()))
                    .put("severity", BAD)
                    .put("command", "journalctl -u meridian -n 20")
                    .put("commandNote", "if a node does not start; its last words say why"));
        }
        List<JsonNode> up = cluster.path("nodes")
                .valueStream()
                .filter(node -> node.has("members"))
                .toList();
        return Stream.of(
                        cluster.path("problems").valueStream(),
                        up.stream().flatMap(DoctorCommand::ports),
                        up.stream().limit(1).flatMap(DoctorCommand::voters),
                        backups(up))
                .flatMap(each -> each)
                .toList();
    }

    private static Stream<JsonNode> ports(JsonNode node) {
        String id = node.path("id").asText();
        return node.path("members")
                .valueStream()
                .filter(member -> member.path("id").asText().equals(id))
                .map(member -> RemoteOptions.parse(member.path("client").asText()))
                .filter(address -> !RemoteOptions.accepts(address))
                .map(address -> problem(
                        id + " runs, but " + address + " cannot be reached from here",
                        "Clients cannot fail over to it. Look at firewalls, and at client.listen."));
    }

    private static Stream<JsonNode> voters(JsonNode node) {
        long voters = node.path("members")
                .valueStream()
                .filter(member -> !member.path("learner").asBoolean())
                .count();
        return voters > 1 && voters % 2 == 1
                ? Stream.empty()
                : Stream.of(problem(
                        "The cluster survives the loss of " + (voters - 1) / 2 + " of " + voters + " voters",
                        "Run three or five: see meridian member add --help."));
    }

    private static Stream<JsonNode> backups(List<JsonNode> up) {
        return up.stream()
                        .anyMatch(node -> node.at("/components/backup/details/lastGoodMillis")
                                        .asLong()
                                > 0)
                ? Stream.empty()
                : Stream.of(problem(
                        "There is no backup", "Set backup.to in the nodes' configuration; that needs no restart."));
    }

    private static ObjectNode problem(String title, String text) {
        return Json.object().put("severity", "look").put("title", title).put("text", text);
    }
}
