package meridian.cache.engine;

/**
 * Describes where a client connects from.
 *
 * @param isLocal whether it counts as a client on the same machine
 * @param node the node that forwards its connection; empty if it is connected to this one
 */
public record ClientOrigin(String address, boolean isLocal, String node) {}
