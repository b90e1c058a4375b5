package meridian.component;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Address;
import meridian.command.ApiCall;
import meridian.command.Remote;

/** Information about this node, for components that report it. */
public interface NodeReport {
    /** The endpoint with the reports of all members. It needs no leader. */
    ApiCall<ApiCall.None, JsonNode> OF_CLUSTER = ApiCall.of(
            "GET cluster/status", "Returns each member's status, and the cluster's problems.", JsonNode.class);

    /** Returns the data behind {@code meridian status}. */
    ObjectNode status();

    /** Returns the status of each component, by its name. */
    Map<String, ComponentStatus> statuses();

    /** Returns the backup sources of the components, in the order in which they are copied. */
    List<BackupSource> backupSources();

    FaultTolerance.Survey survey();

    /** Returns where a node with this status serves the component's protocol. One without a port of its own uses the client port. */
    static Optional<Address> addressOf(Component<?> component, JsonNode status) {
        return component.ports().isEmpty()
                ? Optional.ofNullable(URI.create(status.path("client").asText()).getAuthority())
                        .map(authority -> Address.parse(authority, 0))
                : Remote.reported(List.of(status), component.name()).stream().findFirst();
    }

    /** Returns whether a node with this status serves the component's protocol with TLS. */
    static boolean hasTls(Component<?> component, JsonNode status) {
        return component.ports().isEmpty()
                ? status.path("client").asText().startsWith("https:")
                : status.path("tlsPorts").valueStream().map(JsonNode::asText).anyMatch(component.name()::equals);
    }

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
