package meridian.worker.job;

import java.io.BufferedInputStream;
import java.util.Optional;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SerializerConfigImpl;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.memory.DataInputViewStreamWrapper;
import org.apache.flink.core.memory.DataOutputViewStreamWrapper;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.functions.sink.filesystem.bucketassigners.BasePathBucketAssigner;
import org.apache.flink.streaming.api.functions.sink.filesystem.rollingpolicies.OnCheckpointRollingPolicy;
import org.apache.flink.table.data.RowData;

/** Passes rows from a batch job to a later job, through files in Flink's binary format. */
record BatchResults(JobBuilder reader, String folder) {
    DataStream<RowData> transfer(String part, DataStream<RowData> rows, TypeInformation<RowData> type) {
        TypeSerializer<RowData> serializer = type.createSerializer(new SerializerConfigImpl());
        String path = folder + "/" + part;
        rows.sinkTo(FileSink.<RowData>forRowFormat(new Path(path), (row, out) -> {
                    out.write(1);
                    serializer.serialize(row, new DataOutputViewStreamWrapper(out));
                })
                .withBucketAssigner(new BasePathBucketAssigner<>())
                .withRollingPolicy(OnCheckpointRollingPolicy.build())
                .build());
        ObjectSource files = new ObjectSource(
                object -> {
                    DataInputViewStreamWrapper in = new DataInputViewStreamWrapper(
                            new BufferedInputStream(object.getFileSystem().open(object)));
                    return new ObjectReader.Opened(object, in, () -> in.read() < 0 ? null : serializer.deserialize(in));
                },
                type);
        return reader.streams
                .fromSource(files.of(path, Optional.empty()), WatermarkStrategy.noWatermarks(), part)
                .uid("results of " + part);
    }
}
