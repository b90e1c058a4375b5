package meridian.worker.job;

import java.util.List;
import java.util.stream.Stream;
import meridian.pipeline.Progress;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.functions.ProcessFunction;
import org.apache.flink.util.Collector;

/**
 * Counts the rows that are behind the watermark of a step, but not behind that of their own source. That happens when a source was idle, and
 * the others have advanced. Flink's joins drop such rows without a count. So this gets the step's watermarks, and the rows' times.
 */
final class LateRows extends ProcessFunction<Long, Long> implements CheckpointedFunction {
    private final Counters counters;

    private LateRows(String step) {
        this.counters = new Counters(step, Stream.of(Progress.LATE));
    }

    /** @param times {@link Prepare#TIMES} of the step's sources */
    @SuppressWarnings("unchecked") // union has generic varargs.
    static void count(String step, List<DataStream<Long>> times) {
        times.stream()
                .reduce((one, other) -> one.union(other))
                .orElseThrow()
                .process(new LateRows(step), Types.LONG)
                .name("late rows")
                .uid("late rows of " + step)
                .setParallelism(1);
    }

    @Override
    public void processElement(Long time, ProcessFunction<Long, Long>.Context context, Collector<Long> out) {
        if (time <= context.timerService().currentWatermark()) {
            counters.get(Progress.LATE).add(1);
        }
    }

    @Override
    public void initializeState(FunctionInitializationContext context) throws Exception {
        counters.restore(context, getRuntimeContext());
    }

    @Override
    public void snapshotState(FunctionSnapshotContext context) throws Exception {
        counters.snapshot();
    }
}
