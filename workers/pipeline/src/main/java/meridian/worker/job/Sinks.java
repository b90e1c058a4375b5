package meridian.worker.job;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.base.Bytes;
import meridian.pipeline.Format;
import meridian.pipeline.Names;
import meridian.pipeline.Output;
import meridian.pipeline.Pipeline;
import meridian.pipeline.Progress;
import meridian.pipeline.Sink;
import meridian.pipeline.WorkerApi;
import meridian.pipeline.WriteStamp;
import meridian.worker.common.KafkaClients;
import meridian.worker.patch.ClosingKafkaSink;
import meridian.worker.storage.Folders;
import meridian.worker.storage.Storage;
import org.apache.flink.api.common.serialization.SerializationSchema;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.connector.file.sink.compactor.FileCompactStrategy;
import org.apache.flink.connector.file.sink.compactor.RecordWiseFileCompactor;
import org.apache.flink.connector.kafka.lineage.DefaultKafkaDatasetFacet;
import org.apache.flink.connector.kafka.lineage.DefaultKafkaDatasetIdentifier;
import org.apache.flink.connector.kafka.lineage.KafkaDatasetFacet;
import org.apache.flink.connector.kafka.lineage.KafkaDatasetFacetProvider;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.sink.KafkaSinkBuilder;
import org.apache.flink.connector.kafka.sink.TransactionNamingStrategy;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.datastream.DataStreamSink;
import org.apache.flink.streaming.api.functions.sink.filesystem.BucketAssigner;
import org.apache.flink.streaming.api.functions.sink.filesystem.OutputFileConfig;
import org.apache.flink.streaming.api.functions.sink.filesystem.bucketassigners.SimpleVersionedStringSerializer;
import org.apache.flink.streaming.api.functions.sink.filesystem.rollingpolicies.OnCheckpointRollingPolicy;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.util.RowDataUtil;
import org.apache.flink.table.runtime.typeutils.InternalTypeInfo;
import org.apache.flink.table.types.logical.RowType;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/** Writes to topics and buckets, with a two-phase commit at each checkpoint. */
public final class Sinks {
    private static final long COMPACTED_BYTES = 128 << 20;

    private final JobBuilder job;
    private final Pipeline pipeline;
    private final WorkerApi.Environment environment;
    private final WorkerApi.Attempt attempt;
    private final Names names;

    Sinks(JobBuilder job, Pipeline pipeline, WorkerApi.Environment environment, WorkerApi.Attempt attempt) {
        this.job = job;
        this.pipeline = pipeline;
        this.environment = environment;
        this.attempt = attempt;
        this.names = new Names(pipeline.name(), attempt.epoch());
    }

    DataStreamSink<?> write(String name, Sink sink, DataStream<RowData> input, RowType type) {
        String part = Progress.sink(name);
        DataStream<RowData> rows = JobBuilder.chained(
                        input, input.filter(new CountingFilter.All(part, Progress.RECORDS)))
                .uid(part);
        // Compaction reads pending files with the current columns.
        String id = job.stateId(
                "uncommitted output of " + part + " to " + sink.output().describe(),
                List.of(sink.fileFormat(), sink.compact().map(_ -> type)));
        DataStreamSink<RowData> written = stamped(part, rows)
                .sinkTo(
                        switch (sink.output()) {
                            case Output.Topic topic ->
                                topic(part, topic.name(), RowEncoder.value(sink, type), messageKey(type, sink.key()));
                            case Output.Staged staged ->
                                topic(
                                        part,
                                        names.staging(name, staged),
                                        new Rows.Json(type),
                                        Optional.of(new Rows.Json(type, sink.key())));
                            case Output.Files files ->
                                files(
                                        name,
                                        sink,
                                        Storage.path(attempt, files.location().toString()),
                                        type);
                        });
        return written.name(part).uid(sinkId(id)).setParallelism(rows.getParallelism());
    }

    private DataStream<RowData> stamped(String part, DataStream<RowData> rows) {
        return JobBuilder.chained(rows, rows.filter(new Stamper(attempt.writer(), attempt.number())))
                .uid("stamps of " + part);
    }

    /** After a restore a sink gets a new id, and so no state: it would commit transactions and uploads that the new cluster does not know. */
    private String sinkId(String id) {
        return attempt.writer().equals(attempt.pipelineId()) ? id : id + " " + attempt.writer();
    }

    void writeRejects(String part, Optional<String> topic, DataStream<RowData> rows) {
        stamped(part, rows)
                .sinkTo(topic(
                        part,
                        topic.orElse(names.rejects()),
                        new Rows.Json(((InternalTypeInfo<RowData>) rows.getType()).toRowType()),
                        Optional.empty()))
                .name("rejects")
                .uid(sinkId("rejects of " + part))
                .setParallelism(rows.getParallelism());
    }

    /** Returns the value of a single column, or a JSON object. */
    private static Optional<SerializationSchema<RowData>> messageKey(RowType type, List<String> key) {
        Rows.Json json = new Rows.Json(type, key);
        return switch (key.size()) {
            case 0 -> Optional.empty();
            case 1 ->
                Optional.of(row ->
                        Bytes.utf8(String.join("", json.texts(row).values())).array());
            default -> Optional.of(json);
        };
    }

    private ClosingKafkaSink<RowData> topic(
            String part, String topic, SerializationSchema<RowData> value, Optional<SerializationSchema<RowData>> key) {
        KafkaSinkBuilder<RowData> builder = KafkaSink.<RowData>builder()
                .setRecordSerializer(new Messages(topic, key.orElse(null), value))
                .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
                .setTransactionalIdPrefix(names.transactionalPrefix(attempt.number()) + part + ".")
                .setTransactionNamingStrategy(TransactionNamingStrategy.POOLING)
                .setProperty("transaction.timeout.ms", Long.toString(attempt.transactionTimeoutMillis()))
                .setProperty("register.producer.metrics", "false");
        KafkaClients.PRODUCER.forEach(builder::setProperty);
        environment.kafka().forEach(builder::setProperty);
        return new ClosingKafkaSink<>(builder.build());
    }

    /** A message has the time at which it is written. With the event time, retention would delete the results of old events at once. */
    private record Messages(
            String topic, @Nullable SerializationSchema<RowData> key, SerializationSchema<RowData> value)
            implements KafkaRecordSerializationSchema<RowData>, KafkaDatasetFacetProvider {
        @Override
        public ProducerRecord<byte[], byte[]> serialize(
                RowData row, KafkaRecordSerializationSchema.KafkaSinkContext context, Long eventTime) {
            return new ProducerRecord<>(
                    topic,
                    null,
                    key == null ? null : key.serialize(row),
                    RowDataUtil.isAccumulateMsg(row) ? value.serialize(row) : null,
                    List.of(new RecordHeader(
                            WriteStamp.HEADER, Bytes.utf8(Stamper.current()).array())));
        }

        @Override
        public Optional<KafkaDatasetFacet> getKafkaDatasetFacet() {
            return Optional.of(new DefaultKafkaDatasetFacet(DefaultKafkaDatasetIdentifier.ofTopics(List.of(topic))));
        }
    }

    /** Files are closed at each checkpoint, since an upload cannot be resumed. */
    private FileSink<RowData> files(String name, Sink sink, Path folder, RowType type) {
        Partitions partitions =
                new Partitions(job.storage, sink.partitionBy(), new Rows.Json(type, sink.partitionBy()));
        String prefix = filePrefix(pipeline, name);
        String suffix = "." + sink.fileFormat().name().toLowerCase(Locale.ROOT);
        OutputFileConfig naming =
                sink.compact().isPresent() ? new OutputFileConfig(prefix, suffix) : new StampedNames(prefix, suffix);
        if (sink.fileFormat() == Format.JSON) {
            Rows.Json json = new Rows.Json(type);
            return FileSink.<RowData>forRowFormat(folder, (row, out) -> {
                        out.write(json.serialize(row));
                        out.write('\n');
                    })
                    .withBucketAssigner(partitions)
                    .withOutputFileConfig(naming)
                    .withRollingPolicy(OnCheckpointRollingPolicy.build())
                    .build();
        }
        FileSink.DefaultBulkFormatBuilder<RowData> builder = FileSink.forBulkFormat(folder, ParquetFile.writer(type))
                .withBucketAssigner(partitions)
                .withOutputFileConfig(naming);
        sink.compact()
                .ifPresent(interval -> builder.enableCompact(
                        FileCompactStrategy.Builder.newBuilder()
                                .enableCompactionOnCheckpoint(
                                        Math.clamp(interval.dividedBy(pipeline.checkpoint()), 1, Integer.MAX_VALUE))
                                .setSizeThreshold(COMPACTED_BYTES)
                                .build(),
                        new RecordWiseFileCompactor<>(path -> new ParquetFile(type, path))));
        return builder.build();
    }

    /** Puts the stamp into the name of each new file. */
    private static final class StampedNames extends OutputFileConfig {
        StampedNames(String prefix, String suffix) {
            super(prefix, suffix);
        }

        @Override
        public String getPartPrefix() {
            return super.getPartPrefix() + "-" + Stamper.current();
        }
    }

    private static String filePrefix(Pipeline pipeline, String sink) {
        return "part-" + pipeline.name() + "." + sink;
    }

    /** Deletes the files that a sink has written before this time, and no others. */
    public static void expire(WorkerApi.Attempt attempt, Pipeline pipeline, String sink, long beforeMillis)
            throws IOException {
        Pattern own = Pattern.compile("(compacted-)?" + Pattern.quote(filePrefix(pipeline, sink)) + "-.*");
        Folders.delete(
                Storage.path(attempt, pipeline.sink(sink).output().describe()),
                object -> object.getModificationTime() < beforeMillis
                        && own.matcher(object.getPath().getName()).matches());
    }

    /** Folders in Hive's style. */
    private record Partitions(Storage storage, List<String> columns, Rows.Json json)
            implements BucketAssigner<RowData, String> {
        private static final int VALUE_LENGTH_MAX = 64;
        private static final Pattern UNSAFE = Pattern.compile("[^\\p{L}\\p{N}.-]");

        @Override
        public String getBucketId(RowData row, BucketAssigner.Context context) {
            Map<String, String> values = columns.isEmpty() ? Map.of() : json.texts(row);
            return columns.stream()
                    .map(column -> column + "=" + encode(values.getOrDefault(column, "")))
                    .collect(Collectors.joining("/"));
        }

        /**
         * Replaces the characters that are unsafe in a path. It avoids percent-encoding, since Flink encodes the path
         * of a pending file again whenever it serializes it.
         */
        private static String encode(String value) {
            String encoded = UNSAFE.matcher(value).replaceAll("_");
            return encoded.isEmpty() || encoded.length() > VALUE_LENGTH_MAX ? "__HIVE_DEFAULT_PARTITION__" : encoded;
        }

        @Override
        public SimpleVersionedSerializer<String> getSerializer() {
            return SimpleVersionedStringSerializer.INSTANCE;
        }
    }
}
