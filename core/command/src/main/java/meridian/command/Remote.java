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

    /** Runs the work on a connection. Each attempt starts with another node, because a node may accept connections but hang. */
    <T> T with(int attempt, Function<ClusterConnection, T> work);

    /** Returns the configured user name. */
    Optional<String> user();

    /** Returns a token for other protocols: from a new login of the configured user, or else {@link #apiToken}. */
    Optional<String> token();

    /** Returns the token of the environment, or of {@link #activeLogin}. */
    Optional<String> apiToken();

    /** Returns the saved login, unless {@code --user} or a token in the environment takes precedence. */
    Optional<SavedLogin> activeLogin();

    /** Returns what {@code meridian login} has stored for this cluster, unless it has ended. */
    Optional<SavedLogin> savedLogin();

    /** Stores the login for this cluster, or deletes the stored one. */
    void saveLogin(Optional<SavedLogin> login);

    /**
     * Creates a context for a cluster with TLS, and uses it from now on. The user must confirm a CA that this context did not have.
     *
     * @param nodes hosts, with or without their client ports, separated by commas
     * @param fingerprint of the CA, instead of the confirmation
     */
    void addContext(String nodes, Optional<String> fingerprint);

    /** Returns a client of a reachable node that sends neither a password nor a token. */
    ApiClient anonymous();

    /** Returns the owner's secret of the node that {@link #with} connects to, if it runs on this machine and this user may read it. */
    Optional<String> ownerSecret();

    /** Prompts only once, however often the command connects. */
    String password(String user);

    /** Returns the selected space. */
    Optional<String> space();

    /** Returns the hosts of explicitly configured endpoints; empty for the local cluster. */
    List<String> hosts();

    /** Returns the client's TLS settings, or nothing for plaintext. */
    Optional<ClientTls> tls();

    /** Returns the nodes of this machine. */
    LocalNodes local();

    /** Returns the client ports that accept connections; throws {@link Failure} if there is none. */
    List<Address> reachableEndpoints();

    /** Returns the status of each node that responds, if the selected cluster runs on this machine. */
    List<JsonNode> localStatuses();

    /** Returns a component's addresses: those that the local nodes report, or its default port on the configured hosts. */
    default List<Address> listening(String component, int port) {
        List<Address> reported = reported(localStatuses(), component);
        List<String> hosts = hosts().isEmpty() ? List.of(LOOPBACK) : hosts();
        return reported.isEmpty()
                ? hosts.stream().map(host -> new Address(host, port)).toList()
                : reported;
    }

    /** Returns a component's addresses in the statuses of nodes. */
    static List<Address> reported(List<JsonNode> statuses, String component) {
        return reported(statuses, component, "listen");
    }

    /** Returns the addresses of the component's port with this key, as the nodes' statuses report them. */
    static List<Address> reported(List<JsonNode> statuses, String component, String key) {
        return statuses.stream()
                .map(status -> status.at("/components/" + component + "/details/" + key))
                .filter(JsonNode::isTextual)
                .map(listen -> Address.parse(listen.asText()))
                .toList();
    }

    /** The PEM files with which a client verifies the nodes, and optionally identifies itself. */
    record ClientTls(
            Path authorities,
            @Nullable Path certificate,
            @Nullable Path key) {}
}
