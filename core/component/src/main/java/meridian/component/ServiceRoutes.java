package meridian.component;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The gateway's routes to the services of applications. It checks no permissions, and methods may block. */
public interface ServiceRoutes {
    /**
     * @param host empty for all
     * @param path a prefix without a slash at its end; empty for all
     * @param service its name in the registry
     * @param port null for a route of HTTP; otherwise the host and the path are empty
     */
    record Route(
            String host,
            String path,
            String service,
            @Nullable PublishedPort port) {
        /** Returns whether both would take the same traffic. */
        public boolean overlaps(Route other) {
            if (port == null || other.port == null) {
                return port == null && other.port == null && host.equals(other.host) && path.equals(other.path);
            }
            return port.outer == other.port.outer && port.isUdp == other.port.isUdp;
        }

        /** Returns it as a message names it. */
        public String describe() {
            if (port != null) {
                return "port " + port.outer + (port.isUdp ? "/udp" : "");
            }
            return "route " + (host.isEmpty() && path.isEmpty() ? "/" : host + path);
        }
    }

    /**
     * @param outer on which the gateways listen
     * @param inner of the instances
     */
    record PublishedPort(int outer, int inner, boolean isUdp) {}

    /** Returns the route with the host that the gateways give to an application whose file names none. */
    Route qualify(String application, Route route);

    /** Returns a message for the user while the route's host waits for its certificate. */
    Optional<String> certificateProblem(Route route);

    /** @throws IllegalArgumentException if the gateway cannot have these routes */
    void check(List<Route> all);

    /** Replaces the routes of all services, on all nodes. */
    void replace(List<Route> all);

    /** Returns why this node's gateway does not serve the routes that were stored last. */
    Optional<String> problem();

    /** Returns the address of a route at this node's gateway; nothing if that has no listener for it. */
    Optional<String> url(Route route);
}
