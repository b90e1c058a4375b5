package meridian.worker.job;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.crypto.Mac;
import meridian.pipeline.Progress;
import meridian.pipeline.Source;
import meridian.worker.patch.FinalWatermarkOperator;
import meridian.worker.patch.FlinkPatches;
import org.apache.flink.api.common.accumulators.LongCounter;
import org.apache.flink.api.common.accumulators.LongMaximum;
import org.apache.flink.api.common.accumulators.LongMinimum;
import org.apache.flink.api.common.functions.RuntimeContext;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.TimerService;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.functions.ProcessFunction;
import org.apache.flink.streaming.runtime.watermarkstatus.WatermarkStatus;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.runtime.typeutils.InternalTypeInfo;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.types.RowKind;
import org.apache.flink.util.Collector;
import org.apache.flink.util.OutputTag;
import org.jspecify.annotations.Nullable;

/** Separates the rows of {@link RecordParser} into accepted and rejected ones, counts them, and masks columns. */
final class Prepare extends ProcessFunction<RowData, RowData> implements CheckpointedFunction {
    static final OutputTag<RowData> REJECTS = new OutputTag<>(
            "rejects",
            InternalTypeInfo.of(new RowType(
                    false,
                    Stream.of("part", "rule", "reason", "origin", "record")
                            .map(name -> new RowType.RowField(name, VarCharType.STRING_TYPE))
                            .toList())));
    /** The event times of the rows that may be late in a step: see {@link LateRows}. */
    static final OutputTag<Long> TIMES = new OutputTag<>("times", Types.LONG);

    /** A record of this size still fits into a Kafka message with JSON's escapes. */
    private static final int RECORD_BYTES_MAX = 128 << 10;

    private final String part;
    private final RecordParser parser;
    private final RowData.FieldGetter[] columns;
    private final Map<Integer, Source.Mask> masks = new HashMap<>();
    private final String maskKey;
    private final boolean updating;
    private final boolean reportsLate;
    private final Counters counters;
    private final LongCounter records;
    private transient @Nullable Mac mac;
    private transient @Nullable TimerService timers;
    private boolean wasIdle;

    Prepare(String part, Source source, RecordParser parser, String maskKey) {
        this.part = part;
        this.parser = parser;
        this.columns = Rows.getters(parser.columnType());
        source.mask().forEach((column, mask) -> masks.put(source.indexOf(column), mask));
        this.maskKey = maskKey;
        this.updating = source.isUpdating();
        this.reportsLate = source.time().isPresent() && !updating;
        this.counters = new Counters(
                part,
                Stream.concat(
                        Stream.of(Progress.RECORDS, Progress.LATE),
                        Stream.concat(parser.rules(), source.require().stream()).map(Progress.REJECTED::concat)));
        this.records = counters.get(Progress.RECORDS);
    }

    /** Tells the function when its source has been idle. */
    static final class Operator extends FinalWatermarkOperator<RowData> {
        Operator(Prepare function) {
            super(function);
        }

        @Override
        public void processWatermarkStatus(WatermarkStatus status) throws Exception {
            ((Prepare) userFunction).wasIdle |= status.isIdle();
            super.processWatermarkStatus(status);
        }
    }

    @Override
    public void initializeState(FunctionInitializationContext context) throws Exception {
        RuntimeContext runtime = getRuntimeContext();

        counters.restore(context, runtime);
        counters.gauge(
                runtime, Progress.BACK_PRESSURE, () -> new LongMaximum(FlinkPatches.backPressurePercent(runtime)));
        counters.gauge(
                runtime,
                Progress.WATERMARK,
                () -> new LongMinimum(timers == null ? Long.MAX_VALUE : timers.currentWatermark()));
        mac = Source.Mask.hmac(maskKey);
    }

    @Override
    public void snapshotState(FunctionSnapshotContext context) throws Exception {
        counters.snapshot();
    }

    @Override
    public void processElement(RowData row, ProcessFunction<RowData, RowData>.Context context, Collector<RowData> out) {
        records.add(1);
        TimerService time = context.timerService();
        timers = time;
        int extra = columns.length;
        if (row.getBoolean(extra + RecordParser.DELETED) && parser.hasKey(row)) {
            // An earlier version of the row may have been accepted, so the rules do not apply.
            out.collect(accepted(RowKind.DELETE, row));
        } else if (!row.isNullAt(extra + RecordParser.RULE)) {
            String rule = row.getString(extra + RecordParser.RULE).toString();
            counters.get(Progress.REJECTED + rule).add(1);
            context.output(
                    REJECTS,
                    rejected(
                            row,
                            rule,
                            row.isNullAt(extra + RecordParser.REASON)
                                    ? "the condition is not true"
                                    : row.getString(extra + RecordParser.REASON).toString()));
        } else {
            if (reportsLate && parser.timestamp(row) <= time.currentWatermark()) {
                counters.get(Progress.LATE).add(1);
                context.output(
                        REJECTS,
                        rejected(
                                row,
                                Progress.LATE,
                                "behind the watermark: it was processed, but closed windows ignore it"));
            } else if (reportsLate && wasIdle) {
                context.output(TIMES, parser.timestamp(row));
            }
            out.collect(accepted(updating ? RowKind.UPDATE_AFTER : RowKind.INSERT, row));
        }
    }

    private RowData accepted(RowKind kind, RowData row) {
        GenericRowData accepted = new GenericRowData(kind, columns.length);
        for (int i = 0; i < columns.length; i++) {
            Object value = columns[i].getFieldOrNull(row);
            Source.Mask mask = masks.get(i);
            accepted.setField(
                    i,
                    mask == null || value == null
                            ? value
                            : StringData.fromString(mask.apply(value.toString(), Objects.requireNonNull(mac))));
        }
        return accepted;
    }

    private RowData rejected(RowData row, String rule, String reason) {
        return deadLetter(
                part,
                rule,
                reason,
                row.getString(columns.length + RecordParser.ORIGIN) + "@"
                        + row.getLong(columns.length + RecordParser.OFFSET),
                row.getBinary(columns.length + RecordParser.RECORD));
    }

    /** Returns a row for {@link #REJECTS}. */
    static RowData deadLetter(String part, String rule, String reason, String origin, byte[] record) {
        return GenericRowData.of(Stream.of(
                        part,
                        rule,
                        reason,
                        origin,
                        new String(record, 0, Math.min(record.length, RECORD_BYTES_MAX), StandardCharsets.UTF_8))
                .map(StringData::fromString)
                .toArray());
    }
}
