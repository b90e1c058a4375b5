package meridian.node.application;

import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import meridian.component.PortSpec;
import meridian.node.ConfiguredComponent;
import meridian.node.NodeConfig;

/**
 * Finds out whether the nodes can listen on a port. All nodes check their configuration, because some ports open only at first
 * use. Only one binds the port, because nodes may share a machine.
 */
final class PortCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Rpc<Integer, String> users;
    private final Rpc<Boolean, Integer> offsets;

    /** @param port may be out of range, because it includes an offset */
    record Socket(String host, int port, boolean udp) {}

    PortCheck(NodeContext node, NodeConfig config) {
        Map<Integer, String> configured = configuredPorts(config);
        this.users = node.cluster()
                .rpc(Rpc.Spec.of("port-user", Integer.class, String.class), port -> configured.getOrDefault(port, ""));
        this.offsets = node.cluster()
                .rpc(
                        Rpc.Spec.of("port-offset", Boolean.class, Integer.class),
                        _ -> node.settings().portOffset(node.store()));
    }

    /** Returns the distinct port offsets of the reachable nodes, ascending. */
    IntStream offsets() {
        return offsets.callAll(true, TIMEOUT).join().values().stream()
                .mapToInt(Integer::intValue)
                .distinct()
                .sorted();
    }

    /** Returns why the nodes cannot listen there; empty if they can. */
    String problem(Socket socket) {
        if (socket.udp()) {
            return bindProblem(socket);
        }
        return users.callAll(socket.port(), TIMEOUT).join().entrySet().stream()
                .filter(each -> !each.getValue().isEmpty())
                .min(Map.Entry.comparingByKey())
                .map(each -> "is in use by " + each.getValue() + " on " + each.getKey())
                .orElseGet(() -> bindProblem(socket));
    }

    private static Map<Integer, String> configuredPorts(NodeConfig config) {
        Map<Integer, String> ports = new HashMap<>();
        ports.put(config.peer().port().listen().port(), "peer");
        ports.put(config.metrics().listen().port(), "metrics");
        for (ConfiguredComponent<?> each : config.components()) {
            int count = each.component().ports().stream()
                    .findFirst()
                    .map(PortSpec::count)
                    .orElse(1);
            each.port()
                    .ifPresent(first -> IntStream.range(0, count)
                            .forEach(i -> ports.put(
                                    first.listen().port() + i, each.component().name())));
        }
        return ports;
    }

    private static Closeable bind(Socket socket) throws IOException {
        InetAddress host = InetAddress.getByName(socket.host());
        return socket.udp() ? new DatagramSocket(socket.port(), host) : new ServerSocket(socket.port(), 1, host);
    }

    private static String bindProblem(Socket socket) {
        try (Closeable _ = bind(socket)) {
            return "";
        } catch (IOException | IllegalArgumentException e) {
            return "is in use or not available: " + e.getMessage();
        }
    }
}
