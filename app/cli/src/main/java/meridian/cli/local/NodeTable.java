package meridian.cli.local;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.base.Address;
import meridian.command.Remote;
import meridian.command.Screen;
import meridian.component.Component;
import meridian.node.ConfiguredComponent;
import meridian.server.PortConfig;

/** The short table of a cluster's nodes. */
record NodeTable(Screen screen) {
    /** A node that has just started is slow while its child processes start too. */
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(20);

    /** Returns a line for each node that does not respond, and for each component that has failed. */
    List<String> show(List<LocalNode> nodes) {
        List<String> errors = new ArrayList<>();
        List<JsonNode> statuses = new ArrayList<>();
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("NODE", "REGION", "ROLE", "PID", "CLIENT", "METRICS", "DATA"));
        for (LocalNode node : nodes) {
            Optional<JsonNode> status = node.isRunning() ? node.status(RESPONSE_MAX) : Optional.empty();
            status.ifPresent(statuses::add);
            status.map(StatusCommand::failures)
                    .orElse(List.of("does not respond"))
                    .forEach(error -> errors.add(node.id() + ": " + error));
            rows.add(List.of(
                    node.id(),
                    node.config().node().region(),
                    role(node, status),
                    node.process().map(process -> Long.toString(process.pid())).orElse("-"),
                    node.clientUrl(),
                    node.metricsUrl() + "/metrics",
                    node.config().node().data().toString()));
        }
        screen.table(rows);
        screen.print("");
        screen.table(protocols(nodes, statuses));
        return errors;
    }

    private static List<List<String>> protocols(List<LocalNode> nodes, List<JsonNode> statuses) {
        List<List<String>> rows = new ArrayList<>(List.of(List.of("PROTOCOL", "ADDRESSES")));
        for (ConfiguredComponent<?> each : nodes.getFirst().config().components()) {
            Component<?> component = each.component();
            boolean tls = each.port().flatMap(PortConfig::tls).isPresent();
            List<Address> addresses = component.ports().isEmpty()
                    ? nodes.stream().map(LocalNode::client).toList()
                    : Remote.reported(statuses, component.name());
            component
                    .protocol()
                    .filter(_ -> !addresses.isEmpty())
                    .ifPresent(protocol -> rows.add(List.of(
                            protocol.name(),
                            addresses.stream()
                                    .map(address -> protocol.url(address, tls))
                                    .collect(Collectors.joining(" ")))));
            component.ports().stream()
                    .filter(port -> port.isAuxiliary() && !addresses.isEmpty())
                    .forEach(port -> rows.add(List.of(
                            port.nameOr(""),
                            Remote.reported(statuses, component.name(), port.key()).stream()
                                    .map(Address::toString)
                                    .collect(Collectors.joining(" ")))));
        }
        return rows;
    }

    /** The node's Raft role, or why it is unknown. */
    static String role(LocalNode node, Optional<JsonNode> status) {
        return status.map(json -> json.path("role").asText())
                .orElseGet(() -> node.isRunning() ? "no answer" : "stopped");
    }
}
