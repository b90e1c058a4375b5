package meridian.worker.job;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import meridian.worker.storage.Folders;
import meridian.worker.storage.Storage;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.file.sink.compactor.RecordWiseFileCompactor;
import org.apache.flink.connector.file.src.FileSource;
import org.apache.flink.connector.file.src.FileSourceSplit;
import org.apache.flink.connector.file.src.assigners.FileSplitAssigner;
import org.apache.flink.connector.file.src.reader.BulkFormat;
import org.apache.flink.connector.file.src.util.CheckpointedPosition;
import org.apache.flink.connector.file.src.util.IteratorResultIterator;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.Path;
import org.apache.flink.table.data.RowData;
import org.apache.flink.util.IOUtils;
import org.jspecify.annotations.Nullable;

/** Reads each object of a folder once, in the order of their names. A position is the number of rows read. */
record ObjectSource(
        Storage storage, RecordWiseFileCompactor.Reader.Factory<RowData> readers, TypeInformation<RowData> type)
        implements BulkFormat<RowData, FileSourceSplit> {
    private static final int BATCH_ROWS = 64;

    /** @param every how often to look for new objects; empty to end after the existing ones */
    FileSource<RowData> of(Path folder, Optional<Duration> every) {
        FileSource.FileSourceBuilder<RowData> builder = FileSource.forBulkFileFormat(this, folder)
                .setFileEnumerator(() -> (folders, _) -> Folders.dataObjects(folders[0]).stream()
                        .map(ObjectSource::split)
                        .toList())
                .setSplitAssigner(splits -> new InOrder(new ArrayDeque<>(splits)));
        every.ifPresent(builder::monitorContinuously);
        return builder.build();
    }

    static FileSourceSplit split(FileStatus object) {
        return new FileSourceSplit(
                object.getPath().toString(),
                object.getPath(),
                0,
                object.getLen(),
                object.getModificationTime(),
                object.getLen());
    }

    @Override
    public BulkFormat.Reader<RowData> createReader(Configuration config, FileSourceSplit split) throws IOException {
        return new Batches(
                readers.createFor(split.path()),
                split.getReaderPosition()
                        .map(CheckpointedPosition::getRecordsAfterOffset)
                        .orElse(0L));
    }

    @Override
    public BulkFormat.Reader<RowData> restoreReader(Configuration config, FileSourceSplit split) throws IOException {
        return createReader(config, split);
    }

    @Override
    public boolean isSplittable() {
        return false;
    }

    @Override
    public TypeInformation<RowData> getProducedType() {
        return type;
    }

    private static final class Batches implements BulkFormat.Reader<RowData> {
        private final RecordWiseFileCompactor.Reader<RowData> rows;
        private long position;

        Batches(RecordWiseFileCompactor.Reader<RowData> rows, long skipped) throws IOException {
            this.rows = rows;
            while (position < skipped && !(rows instanceof ObjectReader.Skipped) && rows.read() != null) {
                position++;
            }
        }

        @Override
        public BulkFormat.@Nullable RecordIterator<RowData> readBatch() throws IOException {
            List<RowData> batch = ObjectReader.take(rows, BATCH_ROWS);
            position += batch.size();
            return batch.isEmpty()
                    ? null
                    : new IteratorResultIterator<>(
                            batch.iterator(), CheckpointedPosition.NO_OFFSET, position - batch.size());
        }

        @Override
        public void close() {
            IOUtils.closeQuietly(rows);
        }
    }

    private record InOrder(Deque<FileSourceSplit> remainingSplits) implements FileSplitAssigner {
        @Override
        public Optional<FileSourceSplit> getNext(@Nullable String host) {
            return Optional.ofNullable(remainingSplits.poll());
        }

        @Override
        public void addSplits(Collection<FileSourceSplit> splits) {
            remainingSplits.addAll(splits);
        }
    }
}
