package meridian.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Path;
import meridian.raft.patch.RatisThreads;
import org.apache.ratis.util.OpenCloseState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RatisThreadsTest {
    @Test
    void only_the_use_of_a_closed_log_is_ignored() throws IOException {
        OpenCloseState log = new OpenCloseState("log");
        assertThat(RatisThreads.isAfterClose(catchThrowable(log::assertOpen))).isFalse();
        log.open();
        log.close();
        assertThat(RatisThreads.isAfterClose(catchThrowable(log::assertOpen))).isTrue();
    }

    @Test
    @Tag("node")
    void the_event_thread_of_a_leader_is_in_the_group(@TempDir Path folder) {
        try (Cluster cluster = Cluster.started(folder, 1)) {
            cluster.write(cluster.leader(), "one");
            Thread[] threads = new Thread[RatisThreads.GROUP.activeCount() * 2];
            RatisThreads.GROUP.enumerate(threads);

            assertThat(threads).anyMatch(each -> each != null && each.getName().endsWith("LeaderStateImpl"));
        }
    }
}
