package meridian.worker.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import meridian.pipeline.Source;
import org.apache.flink.api.common.eventtime.Watermark;
import org.apache.flink.api.common.eventtime.WatermarkOutput;
import org.apache.flink.table.data.GenericRowData;
import org.junit.jupiter.api.Test;

class WatermarksTest implements WatermarkOutput {
    private long now;
    private long own;
    private long related = Long.MAX_VALUE;
    private final List<Long> emitted = new ArrayList<>();
    private boolean idle;
    private final Watermarks watermarks = new Watermarks(
            new Source.Time("seen", Duration.ZERO, Duration.ofMinutes(1), Duration.ZERO),
            () -> now,
            () -> own,
            () -> related);

    @Override
    public void emitWatermark(Watermark watermark) {
        emitted.add(watermark.getTimestamp());
    }

    @Override
    public void markIdle() {
        idle = true;
    }

    @Override
    public void markActive() {
        idle = false;
    }

    private boolean isIdleAfter(int seconds, boolean sourceCaughtUp) {
        now += seconds * 1000L;
        own = sourceCaughtUp ? now : own;
        watermarks.onPeriodicEmit(this);
        return idle;
    }

    @Test
    void a_silent_partition_is_idle_only_when_its_source_is_caught_up() {
        assertThat(isIdleAfter(85, false)).isFalse();
        assertThat(isIdleAfter(1, true)).isTrue();
        watermarks.onEvent(GenericRowData.of(), 0, this);
        assertThat(isIdleAfter(1, true)).isFalse();
        assertThat(isIdleAfter(85, false)).isFalse();
    }

    @Test
    void a_record_restarts_the_timeout() {
        watermarks.onEvent(GenericRowData.of(), 0, this);

        assertThat(isIdleAfter(85, true)).isFalse();
        assertThat(isIdleAfter(59, true)).isFalse();
        assertThat(isIdleAfter(2, true)).isTrue();
    }

    @Test
    void a_watermark_waits_for_the_related_sources_and_keeps_its_partition_active() {
        related = 0;
        for (long time : List.of(101L, 201L)) {
            watermarks.onEvent(GenericRowData.of(), time, this);
            assertThat(isIdleAfter(10, true)).isFalse();
        }
        assertThat(isIdleAfter(85, true)).isFalse();
        assertThat(emitted).isEmpty();

        related = 15_000;
        watermarks.onPeriodicEmit(this);
        assertThat(emitted).containsExactly(100L);
        related = 25_000;
        watermarks.onPeriodicEmit(this);
        assertThat(emitted).containsExactly(100L, 200L);
        assertThat(isIdleAfter(1, true)).isTrue();
    }
}
