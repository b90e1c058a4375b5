package meridian.worker.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartitionProgressTest {
    private static final Duration IDLE = Duration.ofMillis(40);
    private final PartitionProgress progress = new PartitionProgress(0);

    @Test
    void the_horizon_of_an_active_partition_is_ahead_and_stops_when_it_stalls() {
        progress.observe(100, -1, 5);
        progress.observe(110, 6, 8);
        assertThat(progress.horizon(IDLE)).isEqualTo(130);
        progress.observe(500, 6, 20);
        assertThat(progress.horizon(IDLE)).isEqualTo(130);
        assertThat(progress.advanced()).isEqualTo(110);
    }

    @Test
    void a_backlog_advances_with_the_commits() {
        for (int commit = 1; commit <= 5; commit++) {
            progress.observe(100L * commit, commit, 1000);
        }
        assertThat(progress.horizon(IDLE)).isEqualTo(230);
    }

    @Test
    void an_empty_topic_is_only_as_recent_as_its_extractor() {
        for (long now : List.of(100L, 200L)) {
            progress.observe(now, 5, 5);
            progress.caughtUp(90);
        }
        assertThat(progress.horizon(IDLE)).isEqualTo(90);
        assertThat(progress.advanced()).isEqualTo(100);
    }
}
