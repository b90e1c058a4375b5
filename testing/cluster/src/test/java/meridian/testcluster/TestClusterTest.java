package meridian.testcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Transaction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("node")
@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
class TestClusterTest {
    private static final Bytes KEY = Bytes.utf8("key");

    @Test
    void a_cut_node_misses_writes_until_it_is_healed_and_keeps_them_after_a_restart() {
        try (TestCluster cluster = TestCluster.start(3)) {
            cluster.cut(0);
            Transaction put = Transaction.of(Operation.Put.of(KEY, KEY));
            assertThat(cluster.node(1).store().transact(put).join()).isInstanceOf(Reply.Done.class);
            // A linearizable read waits until the node has applied the write, which the leader may have acknowledged.
            cluster.node(1).store().read(RangeQuery.of(KeyRange.single(KEY))).join();
            List<KeyValue> written = localRead(cluster, 1);
            assertThat(written).hasSize(1);
            assertThat(localRead(cluster, 0)).isEmpty();

            cluster.heal(0);
            assertThat(localRead(cluster, 0)).isEqualTo(written);

            cluster.restart(0);
            assertThat(localRead(cluster, 0)).isEqualTo(written);
        }
    }

    @Test
    void a_fatal_error_of_a_node_fails_the_test() {
        TestCluster cluster = TestCluster.start(1);
        cluster.node(0).fail("disk failed", new IllegalStateException());

        assertThatThrownBy(cluster::close).hasMessage("disk failed");
    }

    @Test
    void an_uncaught_exception_fails_only_its_own_cluster() throws InterruptedException {
        TestCluster faulty = TestCluster.start(1);
        try (TestCluster _ = TestCluster.start(1)) {
            Runnable bug = () -> {
                throw new IllegalStateException("a bug");
            };
            CompletableFuture.supplyAsync(
                            () -> Thread.startVirtualThread(bug),
                            faulty.node(0).loops().group())
                    .join()
                    .join();

            assertThatThrownBy(faulty::close).hasRootCauseMessage("a bug");
        }
    }

    @Test
    void a_node_that_cannot_start_fails_with_the_reason() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ClusterBuilder builder =
                    TestCluster.ofSize(1).settings("peer: {listen: '127.0.0.1:" + taken.getLocalPort() + "'}");

            assertThatThrownBy(builder::start).hasMessageContaining("peer.listen");
        }
    }

    /** The key with its revisions, in the node's own replica. */
    private static List<KeyValue> localRead(TestCluster cluster, int node) {
        Reply<List<KeyValue>> reply =
                cluster.node(node).store().scan(KeyRange.prefix(KEY), 1).join();
        return ((Reply.Done<List<KeyValue>>) reply).value();
    }
}
