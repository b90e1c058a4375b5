package meridian.zookeeper.process.patch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import meridian.base.Poll;
import org.apache.jute.OutputArchive;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.txn.SetDataTxn;
import org.apache.zookeeper.txn.TxnDigest;
import org.apache.zookeeper.txn.TxnHeader;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ZooKeeperPatchesTest {
    @AutoClose
    private final SyncedSnapshots log;

    private final BoundedDatabase database;

    ZooKeeperPatchesTest(@TempDir File folder) throws IOException {
        log = new SyncedSnapshots(folder);
        database = new BoundedDatabase(log, 10_000);
    }

    private static Request write(long zxid) {
        return new Request(
                1,
                1,
                OpCode.setData,
                new TxnHeader(1, 1, zxid, 0, OpCode.setData),
                new SetDataTxn("/", new byte[1000], 1),
                zxid);
    }

    @Test
    void recent_transactions_are_limited_by_their_size() {
        for (long zxid = 1; zxid <= 100; zxid++) {
            database.addCommittedProposal(write(zxid));
        }

        assertThat(database.getCommittedLog()).hasSizeBetween(1, 20);
        assertThat(database.getminCommittedLog())
                .isEqualTo(101L - database.getCommittedLog().size());
    }

    @Test
    void a_backup_holds_off_transactions() throws InterruptedException {
        Request write = write(7);
        Thread writer = Thread.ofPlatform()
                .unstarted(() -> database.processTxn(write.getHdr(), write.getTxn(), new TxnDigest()));
        synchronized (database) {
            writer.start();
            Poll.until(Duration.ofSeconds(30), () -> writer.getState() == Thread.State.BLOCKED || !writer.isAlive());
            assertThat(database.getDataTreeLastProcessedZxid()).isZero();
        }
        writer.join();
        assertThat(database.getDataTreeLastProcessedZxid()).isEqualTo(7);
    }

    /** ZooKeeper uses a temporary file exactly for the snapshots that it syncs. */
    @Test
    void a_snapshot_gets_its_name_only_when_it_is_complete() throws IOException {
        List<String> whileWriting = new ArrayList<>();
        DataTree tree = new DataTree() {
            @Override
            public void serialize(OutputArchive archive, String tag) throws IOException {
                whileWriting.addAll(
                        List.of(Objects.requireNonNull(log.getSnapDir().list())));
                super.serialize(archive, tag);
            }
        };

        assertThat(log.save(tree, new ConcurrentHashMap<>(), false))
                .hasName("snapshot.0")
                .exists();
        assertThat(whileWriting).containsExactly("snapshot.0.tmp");
    }
}
