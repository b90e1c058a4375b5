package meridian.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CheckpointScheduleTest {
    private final CheckpointSchedule schedule = new CheckpointSchedule();
    private long now;

    private long nextCheckpoint(Duration interval) {
        do {
            now += schedule.nextWaitMillis();
        } while (!schedule.isDue(now));
        schedule.completed(interval);
        return now;
    }

    @Test
    void the_pause_doubles_up_to_the_interval() {
        assertThat(Stream.generate(() -> nextCheckpoint(Duration.ofMillis(1_200)))
                        .limit(5))
                .containsExactly(250L, 750L, 1_750L, 2_950L, 4_150L);
    }

    @Test
    void a_suspension_delays_checkpoints_and_its_end_causes_one() {
        Duration hour = Duration.ofHours(1);
        schedule.suspendUntil(30_000);
        assertThat(nextCheckpoint(hour)).isBetween(30_000L, 30_500L);
        while (now < 3 * hour.toMillis()) {
            nextCheckpoint(hour);
        }

        long ended = now;
        schedule.suspendUntil(ended);
        assertThat(nextCheckpoint(hour)).isEqualTo(ended + 500);
        schedule.suspendUntil(ended);
        assertThat(nextCheckpoint(hour)).isEqualTo(ended + 500 + hour.toMillis());
    }
}
