package meridian.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class SharedHeartbeatsTest {
    @Test
    void all_groups_share_one_timer_which_stops_with_the_last_one() {
        Queue<Runnable> timers = new ArrayDeque<>();
        SharedHeartbeats heartbeats = new SharedHeartbeats(timers::add);
        List<String> sent = new ArrayList<>();
        List<Runnable> groups = List.of(() -> sent.add("a"), () -> sent.add("b"));

        groups.forEach(heartbeats::add);
        timers.remove().run();
        assertThat(timers).hasSize(1);
        groups.forEach(heartbeats::remove);
        timers.remove().run();

        assertThat(sent).containsExactlyInAnyOrder("a", "b");
        assertThat(timers).isEmpty();
    }
}
