package meridian.node.application;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.api.ResourceKind.Port;
import meridian.base.Address;
import meridian.node.application.PortCheck.Socket;

/** Finds the ports of an application file or a request that collide with each other or with the cluster's. */
final class DeclaredPorts {
    private final PortCheck cluster;

    private final Map<Socket, String> keys = new LinkedHashMap<>();

    DeclaredPorts(PortCheck cluster) {
        this.cluster = cluster;
    }

    /**
     * Returns why the port cannot be used, or else remembers it for the next ones.
     *
     * @param path of its key
     * @param open the ports that the resource has already
     */
    Optional<String> add(String path, Port port, List<Port> open) {
        List<Socket> own = open.stream().flatMap(this::sockets).toList();
        List<Socket> wanted = sockets(port).toList();
        Optional<String> found = wanted.stream()
                .flatMap(socket -> problem(socket, own).map(text -> describe(socket, port) + " " + text).stream())
                .findFirst();
        if (found.isEmpty()) {
            wanted.forEach(socket -> keys.put(socket, path));
        }
        return found;
    }

    private Stream<Socket> sockets(Port port) {
        Address address = port.address();
        if (address.port() == 0) {
            return Stream.empty();
        }
        IntStream offsets = port.shared() ? IntStream.of(0) : cluster.offsets();
        return offsets.mapToObj(offset -> new Socket(address.host(), address.port() + offset, port.udp()));
    }

    private Optional<String> problem(Socket socket, List<Socket> open) {
        return keys.entrySet().stream()
                .filter(each -> collide(each.getKey(), socket))
                .map(each -> "is in use by " + each.getValue())
                .findFirst()
                .or(() -> open.stream().anyMatch(each -> collide(each, socket))
                        ? Optional.empty()
                        : Optional.of(cluster.problem(socket)))
                .filter(problem -> !problem.isEmpty());
    }

    private static String describe(Socket socket, Port port) {
        int offset = socket.port() - port.address().port();
        return (socket.udp() ? "UDP port " : "port ")
                + socket.port()
                + (offset == 0 ? "" : " (for the node with offset " + offset + ")");
    }

    private static boolean collide(Socket one, Socket other) {
        return one.port() == other.port()
                && one.udp() == other.udp()
                && (isWildcard(one) || isWildcard(other) || one.equals(other));
    }

    private static boolean isWildcard(Socket socket) {
        return new Address(socket.host(), 0).isWildcard();
    }
}
