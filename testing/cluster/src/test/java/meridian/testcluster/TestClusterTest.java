package meridian.testcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.ServerSocket;
import meridian.base.Bytes;
import meridian.store.Operation;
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
            assertThat(cluster.node(1)
                            .store()
                            .transact(Transaction.of(Operation.Put.of(KEY, KEY)))
                            .join())
                    .isInstanceOf(Reply.Done.class);
            long revision = cluster.node(1).store().status().revision();
            assertThat(cluster.node(0).store().status().revision()).isLessThan(revision);

            // After healing the node may write its own system state, which raises the revision further.
            cluster.heal(0);
            assertThat(cluster.node(0).store().status().revision()).isGreaterThanOrEqualTo(revision);

            cluster.restart(0);
            assertThat(cluster.node(0).store().status().revision()).isGreaterThanOrEqualTo(revision);
        }
    }

    @Test
    void a_fatal_error_of_a_node_fails_the_test() {
        TestCluster cluster = TestCluster.start(1);
        cluster.node(0).fail("disk failed", new IllegalStateException());

        assertThatThrownBy(cluster::close).hasMessage("disk failed");
    }

    @Test
    void a_node_that_cannot_start_fails_with_the_reason() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ClusterBuilder builder =
                    TestCluster.ofSize(1).settings("peer: {listen: '127.0.0.1:" + taken.getLocalPort() + "'}");

            assertThatThrownBy(builder::start).hasMessageContaining("peer.listen");
        }
    }
}
