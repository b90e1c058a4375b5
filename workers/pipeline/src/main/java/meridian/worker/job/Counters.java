package meridian.worker.job;

import java.io.Serial;
import java.io.Serializable;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.base.Machine;
import meridian.pipeline.Progress;
import meridian.worker.patch.FlinkPatches;
import org.apache.flink.api.common.accumulators.LongCounter;
import org.apache.flink.api.common.accumulators.LongMaximum;
import org.apache.flink.api.common.accumulators.SimpleAccumulator;
import org.apache.flink.api.common.functions.RuntimeContext;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.jspecify.annotations.Nullable;

/**
 * The counters of one source or sink. They are part of checkpoints, so a restart counts no record twice. They reach the
 * worker as accumulators, which, unlike metrics, an embedded and an external cluster report through the same API.
 */
public final class Counters implements Serializable {
    private static final String SEPARATOR = "/";

    /** Flink reports no idle time until it has first updated its gauges. */
    private static final Duration WARM_UP = Duration.ofSeconds(15);

    private final String part;
    private final Map<String, LongCounter> counters = new HashMap<>();
    private transient @Nullable ListState<Tuple2<String, Long>> state;

    Counters(String part, Stream<String> names) {
        this.part = part;
        names.forEach(name -> counters.put(name, new LongCounter()));
    }

    LongCounter get(String name) {
        return Objects.requireNonNull(counters.get(name), name);
    }

    void restore(FunctionInitializationContext context, RuntimeContext runtime) throws Exception {
        state = context.getOperatorStateStore()
                .getListState(new ListStateDescriptor<>(
                        "counters", Types.<Tuple2<String, Long>>TUPLE(Types.STRING, Types.LONG)));
        state.get()
                .forEach(saved -> counters.computeIfAbsent(saved.f0, _ -> new LongCounter())
                        .add(saved.f1));
        counters.forEach((name, counter) -> runtime.addAccumulator(part + SEPARATOR + name, counter));
        if (counters.containsKey(Progress.RECORDS)) {

            long started = Machine.ticker().nanos();
            gauge(
                    runtime,
                    Progress.BUSY,
                    () -> new LongMaximum(
                            Machine.ticker().since(started).compareTo(WARM_UP) < 0
                                    ? -1
                                    : 100 - FlinkPatches.idlePercent(runtime)));
        }
    }

    void snapshot() throws Exception {
        Objects.requireNonNull(state)
                .update(counters.entrySet().stream()
                        .map(each -> Tuple2.of(each.getKey(), each.getValue().getLocalValue()))
                        .toList());
    }

    /** @param sample is called for each heartbeat; its type determines how the values of subtasks are merged */
    void gauge(RuntimeContext runtime, String name, Supplier<SimpleAccumulator<Long>> sample) {
        runtime.addAccumulator(part + SEPARATOR + name, new LongCounter() {
            @Serial
            private Object writeReplace() {
                return sample.get();
            }
        });
    }

    /** Adds a job's accumulators to values by part and name. The extremes stand for no value. */
    public static void collect(Map<String, Object> accumulators, Map<String, Map<String, Long>> values) {
        accumulators.forEach((key, value) -> {
            String[] name = key.split(SEPARATOR, 2);
            if (name.length == 2 && value instanceof Long number && number >= 0 && number < Long.MAX_VALUE) {
                values.computeIfAbsent(name[0], _ -> new ConcurrentSkipListMap<>())
                        .put(name[1], number);
            }
        });
    }
}
