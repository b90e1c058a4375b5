package meridian.chaos;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.chaos.host.IsolatedHost;
import meridian.chaos.host.Mechanism;
import meridian.chaos.host.Network;

/** The real or simulated machines of a cluster's nodes. */
sealed interface Site extends AutoCloseable permits Loopback, IsolatedSite {
    /**
     * A site that supports faults with these mechanisms.
     *
     * @param folder for the machines' own files
     * @param secure whether the client ports of hosts use TLS
     */
    static Site with(Set<Mechanism> used, Path folder, boolean secure) {
        return used.isEmpty() ? new Loopback() : new IsolatedSite(folder, used, secure);
    }

    /** Where the nodes of such a site reach this process. */
    static String harnessAddress(Set<Mechanism> used) {
        return used.isEmpty() ? "127.0.0.1" : Network.HARNESS_ADDRESS;
    }

    /** Empty places for this many nodes. */
    List<NodeLayout> places(int count, Path folder);

    /** The command that starts a node at a place; called for each start. */
    List<String> command(NodeLayout place, List<String> node);

    /** Extra configuration lines for the peer port. */
    String peerSettings(NodeLayout place);

    /** The same for the client port. */
    String clientSettings(NodeLayout place);

    /** The machine that a place is on. Throws if it has none of its own. */
    IsolatedHost host(NodeLayout place);

    /** The network between the machines, if it can drop packets. */
    Optional<Network> network();

    /** Deletes all data of a node, like a lost disk. */
    void wipe(NodeLayout place);

    /** To be called when no node runs there any more. */
    @Override
    void close();
}
