package meridian.zookeeper.process.patch;

import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.Leader;
import org.apache.zookeeper.txn.TxnDigest;
import org.apache.zookeeper.txn.TxnHeader;

/** ZooKeeper keeps its last 500 transactions in memory, also when it replays its log. Large ones would exhaust the heap at each start. */
public final class BoundedDatabase extends ZKDatabase {
    private final long recentBytesMax;

    private long uncheckedBytes;

    public BoundedDatabase(FileTxnSnapLog log) {
        this(log, Runtime.getRuntime().maxMemory() / 64);
    }

    BoundedDatabase(FileTxnSnapLog log, long recentBytesMax) {
        super(log);
        this.recentBytesMax = recentBytesMax;
    }

    @Override
    public void addCommittedProposal(Request request) {
        logLock.writeLock().lock();
        try {
            super.addCommittedProposal(request);
            uncheckedBytes += request.getSerializeData().length;
            if (uncheckedBytes > recentBytesMax) {
                uncheckedBytes = 0;
                trim();
            }
        } finally {
            logLock.writeLock().unlock();
        }
    }

    /** Lets a backup hold off transactions: ZooKeeper's own snapshots are consistent only together with the log. */
    @Override
    public synchronized DataTree.ProcessTxnResult processTxn(
            TxnHeader header, org.apache.jute.Record transaction, TxnDigest digest) {
        return super.processTxn(header, transaction, digest);
    }

    private void trim() {
        long bytes = committedLog.stream().mapToLong(BoundedDatabase::size).sum();
        while (bytes > recentBytesMax && committedLog.size() > 1) {
            bytes -= size(committedLog.remove());
            minCommittedLog = committedLog.element().getZxid();
        }
    }

    private static long size(Leader.Proposal proposal) {
        return proposal.getQuorumPacket().getData().length;
    }
}
