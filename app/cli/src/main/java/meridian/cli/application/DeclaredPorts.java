package meridian.cli.application;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.command.ClusterConnection;
import meridian.component.application.ApplicationApi;
import meridian.component.application.ResourceType.Port;

/** Finds the ports of an application file that collide with each other or with the cluster's. */
final class DeclaredPorts {
    private final ClusterConnection cluster;
    private final FileProblems problems;
    private final Map<String, Address> byKey = new LinkedHashMap<>();

    DeclaredPorts(ClusterConnection cluster, FileProblems problems) {
        this.cluster = cluster;
        this.problems = problems;
    }

    /** @param open the ports that the resource has already */
    void add(List<String> resource, Port port, List<Port> open) {
        Address address = port.address();
        if (address.port() == 0) {
            return;
        }
        boolean isOpen = open.stream().anyMatch(each -> collide(each.address(), address));
        String problem = byKey.entrySet().stream()
                .filter(each -> collide(each.getValue(), address))
                .map(each -> "is in use by " + each.getKey())
                .findFirst()
                .orElseGet(() -> isOpen ? "" : ApplicationApi.PORT_PROBLEM.send(cluster, address.toString()));
        List<String> path =
                Stream.concat(resource.stream(), port.path().stream()).toList();
        if (problem.isEmpty()) {
            byKey.put(String.join(".", path), address);
        } else {
            problems.add(path, "port " + address.port() + " " + problem);
        }
    }

    private static boolean collide(Address one, Address other) {
        return one.port() == other.port() && (one.isWildcard() || other.isWildcard() || one.equals(other));
    }
}
