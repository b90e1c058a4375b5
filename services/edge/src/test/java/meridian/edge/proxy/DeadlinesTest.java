package meridian.edge.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import meridian.edge.proxy.Deadlines.Deadline;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DeadlinesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private long now;
    private boolean isOver;
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Deadlines deadlines = new Deadlines(() -> now, channel.eventLoop());
    private final Deadline deadline = deadlines.begin(() -> isOver = true);

    @AfterEach
    void close() {
        channel.close();
    }

    private void pass(Duration time) {
        now += time.toNanos();
        channel.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
        channel.runScheduledPendingTasks();
    }

    @Test
    void the_timer_runs_only_while_there_are_timeouts() {
        deadline.stop();
        pass(POLL_INTERVAL);
        assertThat(channel.runScheduledPendingTasks())
                .as("the time to the next task")
                .isNegative();

        deadlines.begin(() -> isOver = true).in(POLL_INTERVAL);
        pass(POLL_INTERVAL);
        assertThat(isOver).isTrue();
    }

    @Test
    void a_timeout_fires_at_its_deadline() {
        deadline.in(TIMEOUT);
        for (Duration passed = POLL_INTERVAL; passed.compareTo(TIMEOUT) < 0; passed = passed.plus(POLL_INTERVAL)) {
            pass(POLL_INTERVAL);
            assertThat(isOver).isFalse();
        }
        pass(POLL_INTERVAL);
        assertThat(isOver).isTrue();
    }

    @Test
    void data_that_arrived_during_a_loop_stall_is_in_time() {
        deadline.in(TIMEOUT);
        pass(TIMEOUT.multipliedBy(3));
        assertThat(isOver).as("before the loop could read").isFalse();
        pass(POLL_INTERVAL);
        assertThat(isOver).as("though nothing came").isTrue();
    }

    @Test
    void timeouts_fire_on_a_repeatedly_stalled_loop() {
        deadline.in(TIMEOUT);
        pass(TIMEOUT);
        pass(TIMEOUT);
        assertThat(isOver).isTrue();
    }
}
