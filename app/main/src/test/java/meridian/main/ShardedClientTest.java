package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.Predicate;
import meridian.client.KeyRange;
import meridian.client.KeyValues;
import meridian.client.LockHold;
import meridian.client.Meridian;
import meridian.client.Operation;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The Java client, on a node that has no replica of its spaces. */
@Tag("node")
@Timeout(120)
class ShardedClientTest {
    @Test
    void a_lock_in_an_unsharded_space_fences_a_transaction_across_shards() {
        try (TestCluster cluster =
                TestCluster.inRegions("eu", "us").with(ClusterCommands.REQUIRED).start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            commands.until("region list", "(?s)eu +1 of 1.*us +1 of 1");
            commands.done("space create locks --survive none --copies 1 --home us");
            commands.done("space create bank --sharded --survive none --copies 1 --home us --split-at m");
            String node = "127.0.0.1:" + cluster.port(0, "client");
            try (Meridian locks = Meridian.builder(node).space("locks").connect();
                    Meridian bank = Meridian.builder(node).space("bank").connect()) {
                LockHold hold = locks.lock("audit").tryLock().orElseThrow();
                Predicate<String> write = value -> bank.kv()
                        .txn()
                        .ifHeld("locks", hold)
                        .then(Operation.put("a", value), Operation.put("z", value))
                        .commit()
                        .succeeded();

                assertThat(write.test("1")).isTrue();
                hold.release();
                assertThat(write.test("2")).isFalse();
                bank.kv().transact(tx -> {
                    tx.put(
                            KeyValues.inSpace("locks", "seen"),
                            tx.list(KeyRange.all()).toString());
                    return true;
                });

                assertThat(locks.kv().get("seen").orElseThrow().value().utf8()).isEqualTo("{a=1, z=1}");
            }
        }
    }
}
