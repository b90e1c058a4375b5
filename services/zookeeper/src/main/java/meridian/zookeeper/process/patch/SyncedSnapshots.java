package meridian.zookeeper.process.patch;

import java.io.File;
import java.io.IOException;
import java.util.concurrent.ConcurrentHashMap;
import meridian.base.Machine;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;

/** ZooKeeper syncs few of its snapshots, so a power loss can leave a server without any. */
public class SyncedSnapshots extends FileTxnSnapLog {
    public SyncedSnapshots(File folder) throws IOException {
        super(folder, folder);
    }

    @Override
    public File save(DataTree tree, ConcurrentHashMap<Long, Integer> sessions, boolean sync) throws IOException {
        File snapshot = super.save(tree, sessions, true);
        Machine.disk().forceFolder(getSnapDir().toPath());
        return snapshot;
    }
}
