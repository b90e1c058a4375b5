package meridian.edge.guard;

import java.util.List;
import java.util.Optional;

/** The users of the cluster in whose node a gateway runs. */
@FunctionalInterface
public interface ClusterUsers {
    /** Returns the user of a valid API token. Never blocks. */
    Optional<User> of(String token);

    record User(String name, List<String> roles) {}
}
