package meridian.zookeeper.process.patch;

import java.io.IOException;
import meridian.server.PatchedLibrary;
import org.apache.zookeeper.Version;
import org.apache.zookeeper.server.quorum.ExternalQuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;

/** Checks ZooKeeper's version, and creates its patched server. */
public final class ZooKeeperPatches {
    private ZooKeeperPatches() {}

    /** Refuses a version of ZooKeeper with which the patches were not tested. */
    public static void check() {
        PatchedLibrary.requireVersion("ZooKeeper", "3.10.0", Version.getVersion());
    }

    /** Returns an unstarted server that uses the given connections to the other servers. */
    public static QuorumPeer newPeer(QuorumPeerConfig config, ExternalQuorumPeer.Connections connections)
            throws IOException {
        QuorumPeer peer = new ExternalQuorumPeer(connections, config.getConfigFilename());
        peer.setTxnFactory(new CheckedLog(config.getDataDir()));
        return peer;
    }
}
