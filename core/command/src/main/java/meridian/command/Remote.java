package meridian.command;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import meridian.base.Address;
import org.jspecify.annotations.Nullable;

/** Command mixin with the options that select a cluster and the credentials. */
public interface Remote {
    Duration STATUS_MAX = Duration.ofSeconds(2);
    String LOOPBACK = "127.0.0.1";

    /** Connects, runs the work and disconnects. An error response becomes a {@link Failure}. */
    default <T> T with(Function<ClusterConnection, T> work) {
        return with(0, work);
    }

    /** As above, starting with another node for each attempt: a node may accept connections but hang. */
    <T> T with(int attempt, Function<ClusterConnection, T> work);

    /** The configured user name. */
    Optional<String> user();

    /** A token for other protocols: from a new login of the configured user, or from the environment. */
    Optional<String> token();

    /** The owner's secret of the node that {@link #with} connects to, if it runs on this machine and this user may read it. */
    Optional<String> ownerSecret();

    /** Prompts only once, however often the command connects. */
    String password(String user);

    /** The selected space. */
    Optional<String> space();

    /** The hosts of explicitly configured endpoints; empty for the local cluster. */
    List<String> hosts();

    /** Client TLS settings; empty for plaintext. */
    Optional<ClientTls> tls();

    /** The nodes of this machine. */
    LocalNodes local();

    /** The client ports that accept connections; throws {@link Failure} if there is none. */
    List<Address> reachableEndpoints();

    /** The status of each node that responds, if the selected cluster runs on this machine. */
    List<JsonNode> localStatuses();

    /** A component's addresses: those that the local nodes report, or its default port on the configured hosts. */
    default List<Address> listening(String component, int port) {
        List<Address> reported = reported(localStatuses(), component);
        List<String> hosts = hosts().isEmpty() ? List.of(LOOPBACK) : hosts();
        return reported.isEmpty()
                ? hosts.stream().map(host -> new Address(host, port)).toList()
                : reported;
    }

    /** A component's addresses in the statuses of nodes. */
    static List<Address> reported(List<JsonNode> statuses, String component) {
        return reported(statuses, component, "listen");
    }

    /** As above for the port with this key. */
    static List<Address> reported(List<JsonNode> statuses, String component, String key) {
        return statuses.stream()
                .map(status -> status.at("/components/" + component + "/details/" + key))
                .filter(JsonNode::isTextual)
                .map(listen -> Address.parse(listen.asText()))
                .toList();
    }

    /** PEM files. */
    record ClientTls(
            Path authorities,
            @Nullable Path certificate,
            @Nullable Path key) {}
}
