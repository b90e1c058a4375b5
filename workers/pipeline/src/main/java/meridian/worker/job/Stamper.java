package meridian.worker.job;

import java.util.Objects;
import meridian.pipeline.WriteStamp;
import org.apache.flink.api.common.functions.FilterFunction;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.table.data.RowData;

/**
 * Keeps the {@link WriteStamp} for the sink that follows it. Flink does not tell a sink's serializer about checkpoints, but it runs
 * chained operators in one thread.
 */
record Stamper(String writer, long attempt) implements FilterFunction<RowData>, CheckpointedFunction {
    private static final ThreadLocal<String> CURRENT = new ThreadLocal<>();

    static String current() {
        return Objects.requireNonNull(CURRENT.get(), "the sink is not chained to a Stamper");
    }

    @Override
    public void initializeState(FunctionInitializationContext context) {
        CURRENT.set(new WriteStamp(writer, attempt, 0).text());
    }

    @Override
    public void snapshotState(FunctionSnapshotContext context) {
        CURRENT.set(new WriteStamp(writer, attempt, context.getCheckpointId()).text());
    }

    @Override
    public boolean filter(RowData row) {
        return true;
    }
}
