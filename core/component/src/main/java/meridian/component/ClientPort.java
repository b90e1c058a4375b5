package meridian.component;

import meridian.server.PortConfig;

/**
 * Implemented by the configuration of the one component that serves the node's client port. The node advertises that port
 * to other members and to commands, and its admin port uses the same TLS settings.
 */
public interface ClientPort {
    PortConfig port();

    /** Returns whether this port and the admin port are treated as if {@code node.allow-insecure} were set. */
    boolean allowInsecure();
}
