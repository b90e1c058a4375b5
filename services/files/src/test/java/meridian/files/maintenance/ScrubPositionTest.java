package meridian.files.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import meridian.base.Machine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubPositionTest {
    @Test
    void it_survives_a_restart(@TempDir Path folder) {
        Path file = folder.resolve("files/scrubbed");
        assertThat(new ScrubPosition(Machine.disk(), file).get()).isEmpty();

        new ScrubPosition(Machine.disk(), file).set(4711);

        assertThat(new ScrubPosition(Machine.disk(), file).get()).contains(4711L);
    }

    @Test
    void a_day_covers_a_thirtieth_of_the_index_and_the_end_of_a_period_wraps_around() {
        long day = Duration.ofDays(1).toMillis();
        ScrubPosition.Slice second = ScrubPosition.due(31 * day, 32 * day).getFirst();
        assertThat(Long.divideUnsigned(-1, second.last() - second.first())).isEqualTo(30);
        assertThat(ScrubPosition.due(32 * day, 61 * day))
                .containsExactly(
                        new ScrubPosition.Slice(second.last(), -1), new ScrubPosition.Slice(0, second.first()));
        assertThat(ScrubPosition.due(day, 31 * day)).containsExactly(new ScrubPosition.Slice(0, -1));
        assertThat(ScrubPosition.due(2 * day, day)).isEmpty();
    }
}
