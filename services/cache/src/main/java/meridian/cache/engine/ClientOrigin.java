package meridian.cache.engine;

/**
 * Describes where a client connects from.
 *
 * @param isLocal whether it counts as a client on the same machine
 * @param node the node that forwards its connection; empty if it is connected to this one
 * @param isLinked whether it has come through an application's link, and so has a login that no command changes
 */
public record ClientOrigin(String address, boolean isLocal, String node, boolean isLinked) {
    public ClientOrigin(String address, boolean isLocal, String node) {
        this(address, isLocal, node, false);
    }
}
