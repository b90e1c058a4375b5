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

    @Test
    void a_snapshot_counts_as_served_until_its_reader_has_had_time_to_install_it() {
        Switchboard switchboard = new Switchboard();
        AtomicLong nanos = new AtomicLong();
        NodeId server = new NodeId("n1");
        try (SnapshotServe serve = new SnapshotServe(new Ledger(folder), Machine.disk(), nanos::get)) {
            serve.start(switchboard.connect(server));
            var reader = switchboard.connect(new NodeId("n2"));
            byte[] opened =
                    Cluster.get(reader.call(server, RaftServices.SNAPSHOT_OPEN, new byte[0], Duration.ofSeconds(30)));

            // The response begins with the snapshot's id.
            Cluster.get(reader.call(server, RaftServices.SNAPSHOT_CLOSE, opened, Duration.ofSeconds(30)));

            assertThat(serve.isServing()).isTrue();
            nanos.addAndGet(Duration.ofSeconds(1).toNanos());
            assertThat(serve.isServing()).isFalse();
        }
    }
}
