package meridian.worker.job;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.base.Bytes;
import meridian.pipeline.Progress;
import meridian.worker.common.PipelineException;
import meridian.worker.connect.RowLookup;
import meridian.worker.patch.CatchingOperator;
import org.apache.flink.api.dag.Transformation;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.transformations.OneInputTransformation;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.runtime.typeutils.InternalTypeInfo;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;

/** Turns a row that fails in an expression, a lookup or a sink's key into a dead letter. An operator with state cannot skip a row. */
record RowErrors(String part, String operator, RowType type) implements CatchingOperator.Handler {
    static final String RULE = "error";

    private static final Set<String> STATELESS = Set.of("Calc", "ConstraintEnforcer", "LookupJoin");

    /** Returns the dead letters of the operators before these rows, without those that an earlier call has returned. */
    static List<DataStream<RowData>> of(String part, DataStream<RowData> rows) {
        List<DataStream<RowData>> errors = new ArrayList<>();
        for (Transformation<?> each : rows.getTransformation().getTransitivePredecessors()) {
            String name = JobBuilder.withoutNumber(each.getName());
            if (STATELESS.contains(name)
                    && each instanceof OneInputTransformation<?, ?> one
                    && one.getStateKeySelector() == null
                    && one.getInputType() instanceof InternalTypeInfo<?> input) {
                CatchingOperator.wrap(one, Prepare.REJECTS, new RowErrors(part, name, input.toRowType()))
                        .ifPresent(side -> errors.add(new DataStream<>(rows.getExecutionEnvironment(), side)));
            }
        }
        return errors;
    }

    static DataStream<RowData> counted(String part, DataStream<RowData> errors) {
        return errors.filter(new CountingFilter.All(part, Progress.REJECTED + RULE))
                .uid("errors of " + part);
    }

    @SuppressWarnings("unchecked") // union has generic varargs.
    static DataStream<RowData> union(List<DataStream<RowData>> streams) {
        return streams.stream().reduce((one, other) -> one.union(other)).orElseThrow();
    }

    /** The old row of an update already has a dead letter. A delete gets one, since an earlier version may remain in the sink. */
    @Override
    public Optional<RowData> handle(RowData row, Exception error) throws Exception {
        if (PipelineException.causes(error).stream()
                .anyMatch(cause -> cause instanceof RowLookup.Unavailable
                        || cause instanceof InterruptedException
                        || (cause instanceof Error && !(cause instanceof StackOverflowError)))) {
            throw error;
        }
        return row.getRowKind() != RowKind.UPDATE_BEFORE
                ? Optional.of(
                        Prepare.deadLetter(part, RULE, PipelineException.describe(error), operator, json(type, row)))
                : Optional.empty();
    }

    static byte[] json(RowType type, RowData row) {
        try {
            return new Rows.Json(type).serialize(row);
        } catch (RuntimeException _) {
            // The row has a type or a value that JSON lacks.
            return Bytes.utf8(row.toString()).array();
        }
    }
}
