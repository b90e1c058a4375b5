package meridian.cache;

import static org.assertj.core.api.Assertions.assertThat;

import meridian.cache.cli.RespClient;
import meridian.store.Store;
import meridian.testkit.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** After a long pause, as for a garbage collection, the Raft leader steps down even if it is the only member. */
@Tag("process")
@Isolated("pauses the JVM")
class PausedNodeTest {
    /** The election timeout is random, and a short election goes unnoticed. */
    private static final int PAUSES = 8;

    @Test
    void a_single_node_keeps_its_clients_until_it_is_elected_again() throws Exception {
        String pause = "kill -STOP $PPID; sleep 2; kill -CONT $PPID";
        try (CacheNodes nodes = CacheNodes.start("", "local");
                RespClient client = nodes.client(0)) {
            Store store = nodes.cluster().node(0).store();
            assertThat(client.request("set", "k", "v")).isEqualTo("+OK");
            for (int i = 0; i < PAUSES; i++) {
                long term = store.group().term();
                assertThat(new ProcessBuilder("sh", "-c", pause).start().waitFor())
                        .isZero();
                Await.await(
                        "its election",
                        store::group,
                        group -> group.term() > term && group.leader().isPresent());

                assertThat(client.request("get", "k")).isEqualTo("$v");
            }
        }
    }
}
