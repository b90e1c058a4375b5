package meridian.command;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import meridian.base.Address;
import org.jspecify.annotations.Nullable;

/** A cluster to talk to, to be mixed into a command: brings the options that say which one, and who asks. */
public interface Remote {
    Duration STATUS_MAX = Duration.ofSeconds(2);
    String LOOPBACK = "127.0.0.1";

    /** Connects, does the work and disconnects. What the cluster refuses becomes a {@link Failure}. */
    default <T> T with(Function<ClusterConnection, T> work) {
        return with(0, work);
    }

    /** As above, beginning with another node for each attempt: one may accept connections and do nothing more. */
    <T> T with(int attempt, Function<ClusterConnection, T> work);

    /** Who is said to ask. */
    Optional<String> user();

    /** The space that was named. */
    Optional<String> space();

    /** The hosts of the nodes that somebody named; none for the cluster of this machine. */
    List<String> hosts();

    /** What to trust and to show; nothing for plain text. */
    Optional<ClientTls> tls();

    /** The nodes of this machine. */
    LocalNodes local();

    /** Where a component listens: on its usual port of the nodes that somebody named, or where those of this machine say. */
    default List<Address> listening(String component, int port) {
        if (!hosts().isEmpty()) {
            return hosts().stream().map(host -> new Address(host, port)).toList();
        }
        try {
            List<Address> told = local().ask("/status", STATUS_MAX).values().stream()
                    .flatMap(Optional::stream)
                    .map(status -> status.at("/components/" + component + "/details/listen"))
                    .filter(JsonNode::isTextual)
                    .map(listen -> Address.parse(listen.asText()))
                    .toList();
            return told.isEmpty() ? List.of(new Address(LOOPBACK, port)) : told;
        } catch (Failure _) {
            // There are no nodes here.
            return List.of(new Address(LOOPBACK, port));
        }
    }

    /** PEM files. */
    record ClientTls(
            Path authorities,
            @Nullable Path certificate,
            @Nullable Path key) {}
}
