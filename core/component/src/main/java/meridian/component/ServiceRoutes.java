package meridian.component;

import java.util.List;
import java.util.Optional;

/** The gateway's routes to the services of applications. It checks no permissions, and methods may block. */
public interface ServiceRoutes {
    /**
     * @param host empty for all
     * @param path a prefix without a slash at its end; empty for all
     * @param service its name in the registry
     */
    record Route(String host, String path, String service) {}

    /** @throws IllegalArgumentException if the gateway cannot have these routes */
    void check(List<Route> all);

    /** Replaces the routes of all services, on all nodes. */
    void replace(List<Route> all);

    /** Returns why this node's gateway does not serve the routes that were stored last. */
    Optional<String> problem();

    /** Returns the address of a route at this node's gateway; nothing if that has no listener for it. */
    Optional<String> url(Route route);
}
