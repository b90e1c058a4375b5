package meridian.worker.job;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import meridian.worker.storage.Storage;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SerializerConfigImpl;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.memory.DataInputViewStreamWrapper;
import org.apache.flink.core.memory.DataOutputViewStreamWrapper;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.table.data.RowData;

/** Passes rows from a batch job to a later job, through files in Flink's binary format. */
record BatchResults(JobBuilder reader, Path folder) {
    DataStream<RowData> transfer(String part, List<DataStream<RowData>> streams, TypeInformation<RowData> type) {
        TypeSerializer<RowData> serializer = type.createSerializer(new SerializerConfigImpl());
        Path path = new Path(folder, part);
        for (int i = 0; i < streams.size(); i++) {
            DataStream<RowData> rows = streams.get(i);
            rows.sinkTo(new RowFiles(reader.storage, new Path(path, i + "-"), serializer))
                    .setParallelism(rows.getParallelism());
        }
        ObjectSource files = new ObjectSource(
                reader.storage,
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

    /**
     * Writes one file for each task. They are read only after the job has succeeded, so they need no commit. Flink's own sink would add a
     * shuffle for that, and a task manager has buffers for only eight of those by default.
     */
    private record RowFiles(Storage storage, Path prefix, TypeSerializer<RowData> serializer) implements Sink<RowData> {
        @Override
        public SinkWriter<RowData> createWriter(WriterInitContext context) throws IOException {
            Path file = prefix.suffix(Integer.toString(context.getTaskInfo().getIndexOfThisSubtask()));
            return new RowWriter(
                    new DataOutputViewStreamWrapper(new BufferedOutputStream(
                            file.getFileSystem().create(file, FileSystem.WriteMode.OVERWRITE))),
                    serializer);
        }
    }

    private record RowWriter(DataOutputViewStreamWrapper out, TypeSerializer<RowData> serializer)
            implements SinkWriter<RowData> {
        @Override
        public void write(RowData row, SinkWriter.Context context) throws IOException {
            out.write(1);
            serializer.serialize(row, out);
        }

        @Override
        public void flush(boolean endOfInput) {}

        @Override
        public void close() throws IOException {
            out.close();
        }
    }
}
