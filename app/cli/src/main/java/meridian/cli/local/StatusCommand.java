package meridian.cli.local;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import meridian.base.Formats;
import meridian.base.Machine;
import meridian.command.BaseCommand;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.command.Remote;
import meridian.command.Text;
import meridian.component.ComponentStatus;
import meridian.component.NodeReport;
import meridian.component.Quarantine;
import meridian.server.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        description = "Shows the status of all cluster members, local or remote.",
        footer = {
            "",
            "Exits with 0 if all are running and have a leader, and no component has failed; otherwise with 1.",
            "With --config FILE it shows that one node.",
            "",
            "Examples:",
            "  meridian status",
            "  meridian status --wait 120",
            "  meridian status --output json"
        })
public final class StatusCommand extends BaseCommand implements Callable<Integer> {
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private static final int CERTIFICATE_DAYS_MIN = 30;

    @Mixin
    private final Remote remote;

    private final ClusterOptions cluster;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "Wait up to this long until the cluster is healthy and fully replicated.")
    private int waitSeconds;

    @Mixin
    private final Output output = new Output(screen);

    /** @param cluster a part of {@code remote} */
    public StatusCommand(Remote remote, ClusterOptions cluster) {
        this.remote = remote;
        this.cluster = cluster;
    }

    @Override
    public Integer call() {
        List<Seen> seen = await();
        output.print(() -> json(seen), () -> {
            screen.table(rows(seen));
            showLiveness(seen);
            List<List<String>> components = components(seen);
            if (components.size() > 1) {
                screen.print("");
                screen.table(components);
            }
            showQuarantine(seen);
            seen.forEach(this::warn);
        });
        return seen.stream().allMatch(waitSeconds > 0 ? Seen::isInSync : Seen::isWell) ? ExitCode.OK : ExitCode.FAILED;
    }

    private List<Seen> await() {
        long begin = Machine.ticker().nanos();
        while (Machine.ticker().since(begin).toSeconds() < waitSeconds) {
            try {
                List<Seen> seen = poll();
                if (seen.stream().allMatch(Seen::isInSync)) {
                    return seen;
                }
            } catch (Failure e) {
                // Retrying bad credentials would cause a lockout. The final poll reports any other error.
                if (Status.fromThrowable(e).getCode() == Status.Code.INVALID_ARGUMENT) {
                    throw e;
                }
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        return poll();
    }

    /** Local nodes are queried directly, which needs no login. One of them queries the remote members. */
    private List<Seen> poll() {
        if (!remote.hosts().isEmpty()) {
            return members();
        }
        LocalCluster local = cluster.cluster();
        if (local.isEmpty()) {
            try {
                return members();
            } catch (Failure e) {
                throw new Failure("There is no cluster in " + local.folder() + ". " + e.getMessage(), e);
            }
        }
        List<Seen> seen = local.nodes().stream().map(Seen::poll).toList();
        boolean allHere =
                seen.stream().allMatch(each -> each.status.path("members").size() <= seen.size());
        return allHere || cluster.namesNode() ? seen : members();
    }

    private List<Seen> members() {
        return remote.with(connection -> NodeReport.OF_CLUSTER.send(connection))
                .path("nodes")
                .valueStream()
                .map(Seen::new)
                .toList();
    }

    /** The nodes tell only root which items are quarantined. */
    private void showQuarantine(List<Seen> seen) {
        if (seen.stream().noneMatch(node -> node.status.path("components").has(Quarantine.NAME))) {
            return;
        }
        screen.print("");
        try {
            for (Quarantine.Entry entry : remote.with(connection -> Quarantine.LIST.send(connection))) {
                screen.print(Text.printable(
                        "Quarantined: " + entry.name() + ", after crashes of " + Formats.list(entry.nodes()) + "."));
            }
        } catch (Failure _) {
            screen.print("Root can see what is quarantined with: meridian quarantine list");
        }
    }

    /** Who sees whom, unless all see all. */
    private void showLiveness(List<Seen> seen) {
        if (seen.stream()
                .flatMap(node -> node.status.path("sees").findValuesAsText("liveness").stream())
                .allMatch("alive"::equals)) {
            return;
        }
        List<String> peers = seen.stream()
                .flatMap(node -> node.status.path("sees").propertyStream())
                .map(Map.Entry::getKey)
                .distinct()
                .sorted()
                .toList();
        List<List<String>> rows = new ArrayList<>();
        rows.add(Stream.concat(Stream.of("OBSERVER"), peers.stream()).toList());
        seen.forEach(node -> rows.add(
                Stream.concat(Stream.of(node.text("id")), peers.stream().map(node::sees))
                        .toList()));
        screen.print("");
        screen.table(rows);
        seen.forEach(node -> peers.stream()
                .filter(peer ->
                        node.status.path("sees").path(peer).path("oneWay").asBoolean())
                .forEach(peer -> screen.print("One-way loss: %s receives packets from %s, but cannot connect to it."
                        .formatted(node.text("id"), peer))));
    }

    /** Component status rows with a header; identical statuses of several nodes share a row. */
    private static List<List<String>> components(List<Seen> seen) {
        Map<List<String>, List<String>> nodes = new LinkedHashMap<>();
        for (Seen node : seen) {
            ComponentStatus.allOf(node.status).forEach((name, status) -> {
                if (!status.summary().isEmpty()) {
                    String state = status.state().label()
                            + (status.state().isSettled() && !status.isHealthy() ? " (warning)" : "");
                    nodes.computeIfAbsent(List.of(name, state, status.summary()), _ -> new ArrayList<>())
                            .add(node.text("id"));
                }
            });
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("COMPONENT", "STATE", "NODES", "STATUS"));
        nodes.entrySet().stream()
                .sorted(Comparator.comparing(each -> each.getKey().getFirst()))
                .forEach(each -> rows.add(List.of(
                        each.getKey().get(0),
                        each.getKey().get(1),
                        String.join(", ", each.getValue()),
                        each.getKey().get(2))));
        return rows;
    }

    private void warn(Seen seen) {
        warnings(seen.status).forEach(warning -> screen.remark(seen.text("id") + ": " + warning));
    }

    /** A line for each component of a node that has failed, lacks replicas, or is still starting or syncing. */
    public static List<String> outOfSync(JsonNode status) {
        return describe(status, state -> !state.isSettled());
    }

    static List<String> failures(JsonNode status) {
        return describe(status, state -> state == ComponentStatus.State.FAILED);
    }

    private static List<String> describe(JsonNode status, Predicate<ComponentStatus.State> wanted) {
        return ComponentStatus.allOf(status).entrySet().stream()
                .filter(each -> wanted.test(each.getValue().state()))
                .map(each -> each.getKey() + " (" + each.getValue().state().label() + "): "
                        + each.getValue().summary())
                .toList();
    }

    static List<String> warnings(JsonNode status) {
        List<String> warnings = new ArrayList<>();
        status.path("openPorts")
                .forEach(port -> warnings.add(
                        port.asText() + " is open to other machines without TLS and login (node.allow-insecure)"));
        JsonNode certificate = status.path("certificate");
        if (certificate.path("daysLeft").asLong(Long.MAX_VALUE) < CERTIFICATE_DAYS_MIN) {
            warnings.add(
                    certificate.path("file").asText() + " is valid for "
                            + certificate.path("daysLeft").asText()
                            + " more days: replace the certificate and its key, for example with ./meridian cert node. No restart is needed");
        }
        return warnings;
    }

    private static ObjectNode json(List<Seen> seen) {
        ObjectNode root = Json.object();
        root.put(
                "cluster",
                seen.stream()
                        .map(each -> each.status.path("cluster").asText())
                        .max(Comparator.naturalOrder())
                        .orElse(""));
        root.putArray("nodes").addAll(seen.stream().map(Seen::status).toList());
        return root;
    }

    private static List<List<String>> rows(List<Seen> seen) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of(
                "NODE",
                "REGION",
                "ROLE",
                "LEADER",
                "TERM",
                "APPLIED",
                "DB SIZE",
                "ROUND TRIPS",
                "UPTIME",
                "PID",
                "CLIENT",
                "VERSION"));
        seen.forEach(each -> rows.add(each.row()));
        return rows;
    }

    /** A node and its status, if it responded. */
    private record Seen(JsonNode status) {
        private static final long MEBIBYTE = 1 << 20;

        static Seen poll(LocalNode node) {
            Optional<JsonNode> status = node.isRunning() ? node.status(RESPONSE_MAX) : Optional.empty();
            ObjectNode json = status.map(JsonNode::deepCopy)
                    .map(ObjectNode.class::cast)
                    .orElseGet(() -> Json.object()
                            .put("id", node.id())
                            .put("cluster", node.config().cluster().name())
                            .put("region", node.config().node().region()));
            json.put("role", NodeTable.role(node, status));
            node.process().ifPresentOrElse(process -> json.put("pid", process.pid()), () -> json.putNull("pid"));
            json.put("client", node.client().toString());
            json.put("metrics", node.metricsUrl() + "/metrics");
            json.put("data", node.config().node().data().toString());
            return new Seen(json);
        }

        boolean isWell() {
            return !text("leader").equals("-") && failures(status).isEmpty();
        }

        boolean isInSync() {
            return isWell() && outOfSync(status).isEmpty();
        }

        String sees(String peer) {
            return status.path("sees").path(peer).path("liveness").asText("-");
        }

        List<String> row() {
            boolean responses = status.has("uptimeMillis");
            return List.of(
                    text("id"),
                    text("region"),
                    text("role"),
                    text("leader"),
                    text("term"),
                    text("applied"),
                    responses ? size(status.path("databaseBytes").asLong()) : "-",
                    roundTrips(status),
                    responses ? uptime(status.path("uptimeMillis").asLong()) : "-",
                    text("pid"),
                    text("client"),
                    text("version"));
        }

        private String text(String field) {
            String text = status.path(field).asText("");
            return text.isEmpty() ? "-" : text;
        }

        private static String roundTrips(JsonNode json) {
            List<String> links = StreamSupport.stream(json.path("links").spliterator(), false)
                    .map(link -> link.path("peer").asText() + " "
                            + (link.has("roundTripMillis")
                                            && link.path("connected").asBoolean()
                                    ? String.format(
                                            Locale.ROOT,
                                            "%.1f ms",
                                            link.path("roundTripMillis").asDouble())
                                    : "no link"))
                    .toList();
            return links.isEmpty() ? "-" : String.join(", ", links);
        }

        private static String size(long bytes) {
            return String.format(Locale.ROOT, "%.1f MiB", bytes / (double) MEBIBYTE);
        }

        private static String uptime(long millis) {
            Duration time = Duration.ofMillis(millis);
            return time.toHours() > 0
                    ? time.toHours() + "h " + time.toMinutesPart() + "m"
                    : time.toMinutes() > 0
                            ? time.toMinutes() + "m " + time.toSecondsPart() + "s"
                            : time.toSeconds() + "s";
        }
    }
}
