package meridian.worker.job;

import java.io.Serializable;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import meridian.base.Clock;
import meridian.base.Machine;
import meridian.pipeline.Source;
import meridian.worker.storage.Horizon;
import meridian.worker.storage.Storage;
import org.apache.flink.api.common.eventtime.Watermark;
import org.apache.flink.api.common.eventtime.WatermarkGenerator;
import org.apache.flink.api.common.eventtime.WatermarkOutput;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.table.data.RowData;
import org.jspecify.annotations.Nullable;

/**
 * Generates the watermarks of one partition of a source. Flink takes any silent partition for idle, so the others would close its windows while
 * it is stalled. Two rules, both based on {@link Horizon}s, prevent that:
 *
 * <ol>
 *   <li>A partition becomes idle only when it is confirmed that it had no records for the idle time.
 *   <li>A watermark waits until the horizons of the related sources have passed the moment at which it was reached. An idle partition may have
 *       records from before that moment on their way. While all partitions are active, their horizons are in the future, and nothing waits.
 * </ol>
 */
final class Watermarks implements WatermarkGenerator<RowData> {
    private static final int WAITING_MAX = 1_000;

    private final Source.Time time;
    private final Clock clock;
    private final LongSupplier ownHorizon;
    private final LongSupplier relatedHorizon;

    /** The watermarks that have not been emitted, by the moment at which each was reached. */
    private final NavigableMap<Long, Watermark> waiting = new TreeMap<>();

    private long newest = Long.MIN_VALUE / 2;
    private long activeMillis;
    private boolean hadRecord;
    private boolean idle;

    Watermarks(Source.Time time, Clock clock, LongSupplier ownHorizon, LongSupplier relatedHorizon) {
        this.time = time;
        this.clock = clock;
        this.ownHorizon = ownHorizon;
        this.relatedHorizon = relatedHorizon;
        this.activeMillis = clock.unixMillis();
    }

    /**
     * @param own the object with the horizon of this source
     * @param related the objects of the unbounded sources that share a step with it, including its own
     */
    static WatermarkStrategy<RowData> of(Storage storage, Source.Time time, String own, Set<String> related) {
        HorizonReader reader = new HorizonReader(storage, own, related);
        return _ -> new Watermarks(time, Machine.clock(), () -> reader.get(own).unixMillis(), reader::related);
    }

    @Override
    public void onEvent(RowData row, long timestamp, WatermarkOutput output) {
        hadRecord = true;
        newest = Math.max(newest, timestamp);
        if (idle) {
            idle = false;
            output.markActive();
        }
    }

    @Override
    public void onPeriodicEmit(WatermarkOutput output) {
        long now = clock.unixMillis();
        if (hadRecord) {
            hadRecord = false;
            activeMillis = now;
            if (waiting.size() == WAITING_MAX) {
                waiting.pollLastEntry();
            }
            waiting.put(now, new Watermark(newest - time.late().toMillis() - 1));
        }
        Map<Long, Watermark> due = waiting.headMap(relatedHorizon.getAsLong());
        if (!due.isEmpty()) {
            due.values().forEach(output::emitWatermark);
            due.clear();
        } else if (!idle
                && waiting.isEmpty()
                && Math.min(now, ownHorizon.getAsLong())
                        > activeMillis + time.idle().toMillis()) {
            idle = true;
            output.markIdle();
        }
    }

    /** Reads the horizons in the background, for all partitions of a task. */
    @SuppressWarnings("serial") // The set is serializable.
    private static final class HorizonReader implements Serializable {
        private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

        @SuppressWarnings("unused")
        private final Storage storage;

        private final String own;
        private final Set<String> related;
        private final Map<String, Horizon> horizons = new ConcurrentHashMap<>();
        private transient @Nullable CompletableFuture<?> reading;
        private long requestedNanos;

        HorizonReader(Storage storage, String own, Set<String> related) {
            this.storage = storage;
            this.own = own;
            this.related = related;
        }

        /** The only partition of a source does not wait for itself. */
        long related() {
            return related.stream()
                    .filter(object -> !object.equals(own) || get(own).partitions() > 1)
                    .mapToLong(object -> get(object).unixMillis())
                    .min()
                    .orElse(Long.MAX_VALUE);
        }

        Horizon get(String object) {
            if (reading == null || (reading.isDone() && Machine.ticker().nanos() - requestedNanos > INTERVAL_NANOS)) {
                requestedNanos = Machine.ticker().nanos();
                reading = CompletableFuture.runAsync(
                        () -> related.forEach(each -> Horizon.read(each).ifPresent(read -> horizons.put(each, read))),
                        Thread.ofVirtual().inheritInheritableThreadLocals(false)::start);
            }
            return horizons.getOrDefault(object, Horizon.UNKNOWN);
        }
    }
}
