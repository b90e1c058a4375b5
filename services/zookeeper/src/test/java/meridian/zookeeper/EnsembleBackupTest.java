package meridian.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import meridian.testcluster.MemoryBackup;
import meridian.testcluster.TestCluster;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("node")
@Tag("long")
@Timeout(180)
class EnsembleBackupTest {
    @Test
    void znodes_are_restored_to_all_servers_with_their_versions() throws Exception {
        MemoryBackup backup = new MemoryBackup("zookeeper");
        Stat original;
        try (Servers source = new Servers(TestCluster.ofSize(1), "memory: 128MiB");
                CuratorFramework client = source.curator(0)) {
            client.create().forPath("/config");
            original = client.setData().forPath("/config", new byte[100_000]);
            backup.take(source.cluster.node(0));
        }

        try (Servers target = new Servers(TestCluster.ofSize(3), "memory: 128MiB")) {
            backup.restore(target.cluster.node(0), "znodes", "znodes");

            try (CuratorFramework client = target.curator(2)) {
                assertThat(client.checkExists().forPath("/config")).isEqualTo(original);
                assertThat(client.setData().forPath("/config").getMzxid()).isGreaterThan(original.getMzxid());
            }
        }
    }
}
