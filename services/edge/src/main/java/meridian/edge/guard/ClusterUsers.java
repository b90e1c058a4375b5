package meridian.edge.guard;

import java.util.List;
import java.util.Optional;
import meridian.component.SingleSignOn;

/** The users of the cluster in whose node a gateway runs. */
@FunctionalInterface
public interface ClusterUsers {
    /** Returns the user of a valid API token. Never blocks. */
    Optional<User> of(String token);

    /** Returns the sessions of people who log in through an identity provider, if the node has that component. */
    default Optional<SingleSignOn.Gateway> sessions() {
        return Optional.empty();
    }

    record User(String name, List<String> roles) {}
}
