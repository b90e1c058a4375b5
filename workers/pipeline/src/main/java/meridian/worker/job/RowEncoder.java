package meridian.worker.job;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import meridian.pipeline.Output;
import meridian.pipeline.Progress;
import meridian.pipeline.Sink;
import meridian.worker.common.PipelineException;
import meridian.worker.format.TopicFormat;
import meridian.worker.storage.Storage;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.serialization.SerializationSchema;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.functions.ProcessFunction;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.util.RowDataUtil;
import org.apache.flink.table.data.utils.JoinedRowData;
import org.apache.flink.table.runtime.typeutils.InternalTypeInfo;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarBinaryType;
import org.apache.flink.util.Collector;
import org.apache.flink.util.function.FunctionWithException;
import org.jspecify.annotations.Nullable;

/** Appends to each row its message in Avro or Protobuf. It precedes the sink, which could not turn a row into a dead letter. */
final class RowEncoder extends ProcessFunction<RowData, RowData> {
    private final String part;
    private final String topic;
    private final TopicFormat format;
    private final RowType type;
    private transient @Nullable FunctionWithException<RowData, byte[], IOException> encoder;

    private RowEncoder(String part, String topic, TopicFormat format, RowType type) {
        this.part = part;
        this.topic = topic;
        this.format = format;
        this.type = type;
    }

    /** Returns empty for a sink without a schema. */
    static Optional<RowEncoder> of(String name, Sink sink, RowType type, Storage storage) {
        return sink.schema()
                .map(schema -> new RowEncoder(
                        Progress.sink(name),
                        ((Output.Topic) sink.output()).name(),
                        new TopicFormat(sink.format().orElseThrow(), schema, storage),
                        type));
    }

    /** Returns how a topic sink gets the value of a message from the rows that it receives. */
    static SerializationSchema<RowData> value(Sink sink, RowType type) {
        int appended = type.getFieldCount();
        return sink.schema().isPresent() ? row -> row.getBinary(appended) : new Rows.Json(type);
    }

    RowType producedType() {
        List<RowType.RowField> fields = new ArrayList<>(type.getFields());
        fields.add(new RowType.RowField("$message", new VarBinaryType(VarBinaryType.MAX_LENGTH)));
        return new RowType(false, fields);
    }

    DataStream<RowData> apply(DataStream<RowData> rows, List<DataStream<RowData>> deadLetters) {
        var encoded = JobBuilder.chained(rows, rows.process(this, InternalTypeInfo.of(producedType())))
                .uid("encoder of " + part);
        deadLetters.add(encoded.getSideOutput(Prepare.REJECTS));
        return encoded;
    }

    /** Loads the schema, and throws if the columns do not fit. */
    void load() {
        encoder = format.encoder(topic, type);
    }

    @Override
    public void open(OpenContext context) {
        try {
            load();
        } catch (RuntimeException e) {
            throw new PipelineException(part, e);
        }
    }

    @Override
    public void processElement(RowData row, ProcessFunction<RowData, RowData>.Context context, Collector<RowData> out) {
        GenericRowData message = new GenericRowData(1);
        try {
            if (RowDataUtil.isAccumulateMsg(row)) {
                message.setField(0, Objects.requireNonNull(encoder).apply(row));
            }
        } catch (IOException | RuntimeException e) {
            context.output(
                    Prepare.REJECTS,
                    Prepare.deadLetter(
                            part, RowErrors.RULE, PipelineException.describe(e), topic, RowErrors.json(type, row)));
            return;
        }
        out.collect(new JoinedRowData(row.getRowKind(), row, message));
    }
}
