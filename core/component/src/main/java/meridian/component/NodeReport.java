package meridian.component;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.command.ApiCall;
import meridian.command.Remote;
import meridian.server.PortConfig;

/** Information about this node, for components that report it. */
public interface NodeReport {
    /** The endpoint with the reports of all members. It needs no leader. */
    ApiCall<ApiCall.None, JsonNode> OF_CLUSTER = ApiCall.of(
            "GET cluster/status", "Returns each member's status, and the cluster's problems.", JsonNode.class);

    ApiCall<ApiCall.None, Port[]> PORTS =
            ApiCall.of("GET cluster/ports", "Lists where this node serves each protocol.", Port[].class);

    /** @param listen the host may be a wildcard, or a loopback address */
    record Port(String component, String listen, boolean tls) {}

    /** Returns the data behind {@code meridian status}. */
    ObjectNode status();

    /** Returns the status of each component, by its name. */
    Map<String, ComponentStatus> statuses();

    /** Returns the backup sources of the components, in the order in which they are copied. */
    List<BackupSource> backupSources();

    FaultTolerance.Survey survey();

    /** Returns where a node with this status serves the protocols. A component without a port of its own uses the client port. */
    static List<Port> ports(List<Component<?>> components, JsonNode status) {
        URI client = URI.create(status.path("client").asText());
        List<String> secured =
                status.path("tlsPorts").valueStream().map(JsonNode::asText).toList();
        return components.stream()
                .filter(component -> component.protocol().isPresent())
                .flatMap(component -> component.ports().isEmpty()
                        ? Stream.ofNullable(client.getAuthority())
                                .map(address -> new Port(component.name(), address, "https".equals(client.getScheme())))
                        : Remote.reported(List.of(status), component.name()).stream()
                                .map(address -> new Port(
                                        component.name(), address.toString(), secured.contains(component.name()))))
                .toList();
    }

    default List<Port> ports() {
        return ports(components(), status());
    }

    /** Returns all addresses on which this node serves clients. Its other ports are private. */
    List<Address> clientAddresses();

    /** Returns the admin port, which has the console. */
    PortConfig adminPort();

    /** Returns whether remote clients get the same access on the client port as local ones, without a login. */
    boolean isOpen();

    /** Returns the node's components, in the order in which they start. */
    List<Component<?>> components();

    /** Returns its configuration, key by key in the order of the guide. */
    List<Setting> settings();

    /** Returns the certificates that it presents. */
    List<Certificate> certificates();

    /**
     * @param key with its sections, such as {@code raft.heartbeat}
     * @param given the value in the file, if any
     * @param fallback the default, in file syntax
     */
    record Setting(String key, Optional<Given> given, String fallback, String meaning) {}

    /** @param line of the file, from 1 */
    record Given(String text, int line) {}

    record Certificate(String file, String subject, long expiresMillis) {}
}
