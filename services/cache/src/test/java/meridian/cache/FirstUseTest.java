package meridian.cache;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import meridian.raft.Role;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("node")
@Timeout(120)
class FirstUseTest {
    private static final String IDLE = "waiting for its first client";

    @AutoClose
    private final CacheNodes nodes = CacheNodes.start("", "local", "local", "local");

    @Test
    void the_first_client_of_a_follower_starts_the_cache_on_all_nodes() {
        int follower = nodes.cluster().node(0).store().group().role() == Role.LEADER ? 1 : 0;
        assertThat(nodes.commands().done("status --wait 90").lines().filter(line -> line.contains(IDLE)))
                .hasSize(3);

        assertThat(nodes.request(follower, "set", "key", "value")).isEqualTo("+OK");

        await(":2", () -> nodes.request(follower, "wait", "2", "1000"));
        assertThat(nodes.commands().done("status --wait 90")).doesNotContain(IDLE);
    }
}
