package meridian.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.base.NodeId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
class SnapshotServeTest {
    @TempDir
    Path folder;

    @Test
    void an_abandoned_snapshot_is_deleted() {
        Switchboard switchboard = new Switchboard();
        Disk disk = Machine.disk();
        AtomicLong nanos = new AtomicLong();
        NodeId server = new NodeId("n1");
        try (SnapshotServe serve = new SnapshotServe(new Ledger(folder), disk, nanos::get)) {
            serve.start(switchboard.connect(server));
            Cluster.get(switchboard
                    .connect(new NodeId("n2"))
                    .call(server, RaftServices.SNAPSHOT_OPEN, new byte[0], Duration.ofSeconds(30)));
            assertThat(disk.exists(folder.resolve("snapshot-1"))).isTrue();
            nanos.addAndGet(Duration.ofMinutes(2).toNanos());
            serve.closeUnused();
            Cluster.await("it is gone", () -> !disk.exists(folder.resolve("snapshot-1")));
        }
    }
}
