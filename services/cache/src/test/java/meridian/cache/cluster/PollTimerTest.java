package meridian.cache.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PollTimerTest {
    private final EmbeddedChannel time = new EmbeddedChannel();
    private final PollTimer timer = new PollTimer(time.eventLoop());
    private int polls;

    @BeforeEach
    void becomeIdle() {
        time.freezeTime();
        timer.start(() -> polls++);
        pollsIn(3000);
    }

    private int pollsIn(int millis) {
        polls = 0;
        for (int i = 0; i < millis; i++) {
            time.advanceTimeBy(1, TimeUnit.MILLISECONDS);
            time.runPendingTasks();
        }
        return polls;
    }

    @Test
    void activity_ends_the_idle_interval_at_once() {
        assertThat(pollsIn(1000)).isEqualTo(2);
        timer.activate();
        assertThat(pollsIn(1)).isEqualTo(1);
        timer.activate();
        assertThat(pollsIn(1000)).isEqualTo(10);
    }

    @Test
    void an_idle_follower_wakes_only_if_the_leader_is_late() {
        timer.pollIfIdle();
        assertThat(pollsIn(550)).isZero();
        assertThat(pollsIn(50)).isEqualTo(1);
    }
}
