package meridian.worker.job;

import java.io.Closeable;
import java.io.IOException;
import org.apache.flink.api.common.serialization.BulkWriter;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.file.sink.compactor.RecordWiseFileCompactor;
import org.apache.flink.connector.file.src.FileSourceSplit;
import org.apache.flink.connector.file.src.reader.BulkFormat;
import org.apache.flink.connector.file.src.util.RecordAndPosition;
import org.apache.flink.core.fs.Path;
import org.apache.flink.formats.parquet.ParquetColumnarRowInputFormat;
import org.apache.flink.formats.parquet.row.ParquetRowDataBuilder;
import org.apache.flink.formats.parquet.utils.ParquetSchemaConverter;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.runtime.typeutils.InternalTypeInfo;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Reads a Parquet file row by row. A row is valid until the next one is read. */
final class ParquetFile implements RecordWiseFileCompactor.Reader<RowData>, Closeable {
    private static final int BATCH_ROWS = 1024;

    private final BulkFormat.Reader<RowData> reader;
    private BulkFormat.@Nullable RecordIterator<RowData> batch;

    ParquetFile(RowType type, Path path) throws IOException {
        reader = new ParquetColumnarRowInputFormat<FileSourceSplit>(
                        settings(), type, InternalTypeInfo.of(type), BATCH_ROWS, true, true)
                .createReader(
                        new Configuration(),
                        ObjectSource.split(path.getFileSystem().getFileStatus(path)));
        batch = reader.readBatch();
    }

    static BulkWriter.Factory<RowData> writer(RowType type) {
        // Fails now instead of at the first row, if Parquet lacks a type.
        ParquetSchemaConverter.convertToParquetMessageType("row", type, settings());
        return ParquetRowDataBuilder.createWriterFactory(type, settings(), true);
    }

    private static org.apache.hadoop.conf.Configuration settings() {
        var settings = new org.apache.hadoop.conf.Configuration(false);
        // Flink's default is the deprecated INT96.
        settings.set("parquet.write.int64.timestamp", "true");
        settings.set("parquet.timestamp.time.unit", "micros");
        settings.set("parquet.block.size", Integer.toString(32 << 20));
        return settings;
    }

    @Override
    public @Nullable RowData read() throws IOException {
        while (batch != null) {
            RecordAndPosition<RowData> next = batch.next();
            if (next != null) {
                return next.getRecord();
            }
            batch.releaseBatch();
            batch = reader.readBatch();
        }
        return null;
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
