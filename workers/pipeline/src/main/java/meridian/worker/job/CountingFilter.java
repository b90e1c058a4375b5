package meridian.worker.job;

import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;
import meridian.pipeline.Progress;
import org.apache.flink.api.common.functions.RichFilterFunction;
import org.apache.flink.api.common.state.StateTtlConfig;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.table.data.RowData;

/** A filter with one of the {@link Counters}. */
abstract class CountingFilter extends RichFilterFunction<RowData> implements CheckpointedFunction {
    private final Counters counters;
    private final String name;

    private CountingFilter(String part, String name) {
        this.counters = new Counters(part, Stream.of(name));
        this.name = name;
    }

    final void count() {
        counters.get(name).add(1);
    }

    @Override
    public final void initializeState(FunctionInitializationContext context) throws Exception {
        counters.restore(context, getRuntimeContext());
    }

    @Override
    public final void snapshotState(FunctionSnapshotContext context) throws Exception {
        counters.snapshot();
    }

    /** Passes and counts all rows. */
    static final class All extends CountingFilter {
        All(String part, String counter) {
            super(part, counter);
        }

        @Override
        public boolean filter(RowData row) {
            count();
            return true;
        }
    }

    /** Passes the first row of each key, and counts the others. */
    static final class FirstOfKey extends CountingFilter {
        private final ValueStateDescriptor<Boolean> descriptor = new ValueStateDescriptor<>("seen", Types.BOOLEAN);

        FirstOfKey(String part, Duration within) {
            super(part, Progress.DUPLICATES);
            descriptor.enableTimeToLive(StateTtlConfig.newBuilder(within).build());
        }

        @Override
        public boolean filter(RowData row) throws IOException {
            ValueState<Boolean> seen = getRuntimeContext().getState(descriptor);
            if (seen.value() != null) {
                count();
                return false;
            }
            seen.update(true);
            return true;
        }
    }
}
