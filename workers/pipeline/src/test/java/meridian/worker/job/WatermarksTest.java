package meridian.worker.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import meridian.pipeline.Source;
import org.apache.flink.api.common.eventtime.Watermark;
import org.apache.flink.api.common.eventtime.WatermarkOutput;
import org.apache.flink.table.data.GenericRowData;
import org.junit.jupiter.api.Test;

class WatermarksTest implements WatermarkOutput {
    private long nanos;
    private boolean caughtUp;
    private boolean idle;
    private final Watermarks watermarks = new Watermarks(
            new Source.Time("seen", Duration.ZERO, Duration.ofMinutes(1), Duration.ZERO), () -> nanos, () -> caughtUp);

    @Override
    public void emitWatermark(Watermark watermark) {}

    @Override
    public void markIdle() {
        idle = true;
    }

    @Override
    public void markActive() {
        idle = false;
    }

    private boolean isIdleAfter(int seconds, boolean sourceCaughtUp) {
        nanos += Duration.ofSeconds(seconds).toNanos();
        caughtUp = sourceCaughtUp;
        watermarks.onPeriodicEmit(this);
        return idle;
    }

    @Test
    void a_silent_partition_is_idle_only_while_its_source_is_caught_up() {
        assertThat(isIdleAfter(85, false)).isFalse();
        assertThat(isIdleAfter(1, true)).isTrue();
        assertThat(isIdleAfter(1, false)).isFalse();
    }

    @Test
    void a_record_restarts_the_timeout() {
        watermarks.onEvent(GenericRowData.of(), 0, this);

        assertThat(isIdleAfter(85, true)).isFalse();
        assertThat(isIdleAfter(59, true)).isFalse();
        assertThat(isIdleAfter(2, true)).isTrue();
    }
}
