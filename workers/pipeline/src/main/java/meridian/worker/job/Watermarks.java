package meridian.worker.job;

import java.io.Serializable;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import meridian.base.Machine;
import meridian.pipeline.Source;
import meridian.worker.common.CaughtUpFlag;
import org.apache.flink.api.common.eventtime.BoundedOutOfOrdernessWatermarks;
import org.apache.flink.api.common.eventtime.WatermarkOutput;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.table.data.RowData;
import org.jspecify.annotations.Nullable;

/**
 * The watermarks of one partition of a source. Flink takes any silent partition for idle, so the others would close its windows while it is
 * stalled. This one is idle only while its source is also known to be caught up.
 */
final class Watermarks extends BoundedOutOfOrdernessWatermarks<RowData> {
    private final Duration idleAfter;
    private final LongSupplier nanos;
    private final BooleanSupplier caughtUp;
    private long activeNanos;
    private boolean hadRecord;
    private boolean idle;

    /** @param nanos a clock that stands still under back-pressure */
    Watermarks(Source.Time time, LongSupplier nanos, BooleanSupplier caughtUp) {
        super(time.late());
        this.idleAfter = time.idle();
        this.nanos = nanos;
        this.caughtUp = caughtUp;
        this.activeNanos = nanos.getAsLong();
    }

    static WatermarkStrategy<RowData> of(Source.Time time, CaughtUpFlag flag) {
        FlagReader reader = new FlagReader(flag);
        return context -> new Watermarks(time, context.getInputActivityClock()::relativeTimeNanos, reader::isSet);
    }

    @Override
    public void onEvent(RowData row, long timestamp, WatermarkOutput output) {
        hadRecord = true;
        super.onEvent(row, timestamp, output);
    }

    @Override
    public void onPeriodicEmit(WatermarkOutput output) {
        activeNanos = hadRecord ? nanos.getAsLong() : activeNanos;
        hadRecord = false;
        boolean wasIdle = idle;
        idle = nanos.getAsLong() - activeNanos > idleAfter.toNanos() && caughtUp.getAsBoolean();
        if (idle && !wasIdle) {
            output.markIdle();
        } else if (!idle) {
            if (wasIdle) {
                output.markActive();
            }
            super.onPeriodicEmit(output);
        }
    }

    /** Reads the flag in the background, for all partitions of a task. */
    private static final class FlagReader implements Serializable {
        private static final Duration INTERVAL = Duration.ofSeconds(2);
        private static final Duration VALID = INTERVAL.multipliedBy(3);

        private final CaughtUpFlag flag;
        private transient @Nullable CompletableFuture<Boolean> reading;
        private long requestedNanos;
        private long answeredNanos;
        private boolean set;

        FlagReader(CaughtUpFlag flag) {
            this.flag = flag;
        }

        boolean isSet() {
            if (reading != null && reading.isDone()) {
                set = reading.state() == Future.State.SUCCESS && reading.resultNow();
                answeredNanos = requestedNanos;
            }
            if (reading == null
                    || (reading.isDone()
                            && Machine.ticker().since(requestedNanos).compareTo(INTERVAL) > 0)) {
                requestedNanos = Machine.ticker().nanos();
                reading = CompletableFuture.supplyAsync(
                        flag::isSet, Thread.ofVirtual().inheritInheritableThreadLocals(false)::start);
            }
            return set && Machine.ticker().since(answeredNanos).compareTo(VALID) < 0;
        }
    }
}
