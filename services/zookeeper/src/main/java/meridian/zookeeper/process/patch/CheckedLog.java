package meridian.zookeeper.process.patch;

import java.io.File;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import meridian.base.Machine;
import meridian.base.ProgressMark;
import meridian.zookeeper.ServerApi;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.txn.TxnDigest;
import org.apache.zookeeper.txn.TxnHeader;
import org.jspecify.annotations.Nullable;

/**
 * Refuses files that lack transactions which this server has acknowledged. ZooKeeper takes a truncated log for one with
 * a torn last write, and replays across a missing log. The server would then vote, and could lead, with less data.
 *
 * <p>Files without a mark are not checked. They are from an import, a recovery or an earlier version.
 */
public final class CheckedLog extends SyncedSnapshots {
    private final ProgressMark mark;
    private volatile long appended;
    private long marked;

    public CheckedLog(File folder) throws IOException {
        super(folder);
        this.mark = new ProgressMark(Machine.disk(), getSnapDir().toPath().resolve(ServerApi.SYNCED_FILE));
        this.marked = mark.read().map(ProgressMark.Progress::position).orElse(0L);
    }

    @Override
    public boolean append(Request request) throws IOException {
        boolean isTransaction = super.append(request);
        if (isTransaction) {
            appended = request.getHdr().getZxid();
        }
        return isTransaction;
    }

    @Override
    public void commit() throws IOException {
        long zxid = appended;
        super.commit();
        advance(zxid);
    }

    @Override
    public File save(DataTree tree, ConcurrentHashMap<Long, Integer> sessions, boolean sync) throws IOException {
        long zxid = tree.lastProcessedZxid;
        File snapshot = super.save(tree, sessions, sync);
        advance(zxid);
        return snapshot;
    }

    private synchronized void advance(long zxid) {
        if (zxid > marked) {
            marked = zxid;
            mark.advance(0, zxid);
        }
    }

    @Override
    public synchronized boolean truncateLog(long zxid) {
        mark.clear();
        marked = 0;
        appended = 0;
        return super.truncateLog(zxid);
    }

    @Override
    public synchronized long restore(DataTree tree, Map<Long, Integer> sessions, PlayBackListener listener)
            throws IOException {
        long expected = marked;
        GapFinder gaps = new GapFinder(tree);
        long last = super.restore(tree, sessions, (header, transaction, digest) -> {
            gaps.check(header, digest);
            listener.onTxnLoaded(header, transaction, digest);
        });
        if (last < expected) {
            throw new IOException("the logs end at zxid 0x%x, but 0x%x was synced".formatted(last, expected));
        }
        if (expected > 0 && gaps.before > 0) {
            throw new IOException("the logs lack transactions before zxid 0x%x".formatted(gaps.before));
        }
        return last;
    }

    /**
     * Zxids also jump at each election, and a single wrong digest does no harm. So a gap is a jump after which the tree
     * never again has the digest that the leader has logged.
     */
    private static final class GapFinder {
        private final DataTree tree;
        private long previous;
        private boolean matched = true;
        private long before;

        GapFinder(DataTree tree) {
            this.tree = tree;
        }

        void check(TxnHeader header, @Nullable TxnDigest digest) {
            long zxid = header.getZxid();
            // A snapshot that was written during transactions is consistent only from the zxid of its digest on.
            DataTree.ZxidDigest snapshot = tree.getDigestFromLoadedSnapshot();
            if (digest != null && (snapshot == null || zxid > snapshot.getZxid())) {
                boolean matches = digest.getTreeDigest() == tree.getTreeDigest();
                if (matches) {
                    before = 0;
                } else if (matched && zxid != previous + 1) {
                    before = zxid;
                }
                matched = matches;
            }
            previous = zxid;
        }
    }
}
