package meridian.worker.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartitionProgressTest {
    private static final Duration IDLE = Duration.ofMillis(40);
    private final PartitionProgress progress = new PartitionProgress(0, IDLE);

    @Test
    void the_horizon_of_an_active_partition_is_ahead_and_stops_when_it_stalls() {
        progress.observe(100, 0, -1, 5);
        progress.observe(110, 0, 6, 8);
        assertThat(progress.horizon()).isEqualTo(130);
        progress.observe(500, 0, 6, 20);
        assertThat(progress.horizon()).isEqualTo(130);
        assertThat(progress.advanced()).isEqualTo(110);
    }

    @Test
    void a_backlog_advances_with_the_commits() {
        for (int commit = 1; commit <= 5; commit++) {
            progress.observe(100L * commit, 0, commit, 1000);
        }
        assertThat(progress.horizon()).isEqualTo(230);
    }

    @Test
    void an_empty_topic_is_only_as_recent_as_its_extractor() {
        for (long now : List.of(100L, 200L)) {
            progress.observe(now, 0, 5, 5);
            progress.caughtUp(90);
        }
        assertThat(progress.horizon()).isEqualTo(90);
        assertThat(progress.advanced()).isEqualTo(100);
    }

    @Test
    void after_being_idle_the_horizon_waits_for_the_backlog() {
        progress.observe(100, 100, -1, 0);
        progress.caughtUp(100);
        for (int commit = 2; commit <= 6; commit++) {
            progress.observe(100L * commit, 100L * commit, commit, 1000);
            assertThat(progress.horizon()).isEqualTo(100);
        }

        progress.observe(700, 700, 1001, 1002);
        assertThat(progress.horizon()).isEqualTo(600);
        progress.observe(710, 710, 1003, 1004);
        assertThat(progress.horizon()).isEqualTo(730);
    }
}
