package meridian.worker.job;

import java.io.IOException;
import java.io.Serializable;
import java.util.Base64;
import java.util.Optional;
import meridian.pipeline.Source;
import meridian.worker.common.PipelineException;
import meridian.worker.format.TopicFormat;
import meridian.worker.storage.Storage;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.jspecify.annotations.Nullable;

/**
 * Parses the messages of a topic.
 *
 * @param format null for JSON
 */
record MessageParser(RecordParser records, @Nullable TopicFormat format) implements Serializable {
    static MessageParser of(Source source, RecordParser records, Storage storage) {
        return new MessageParser(records, formatOf(source, storage).orElse(null));
    }

    static Optional<TopicFormat> formatOf(Source source, Storage storage) {
        return source.schema().map(schema -> new TopicFormat(source.format().orElseThrow(), schema, storage));
    }

    /** Throws only if a schema is not available. */
    RowData parse(byte[] message, StringData origin, long offset, boolean deleted) {
        try {
            return records.parse(format == null ? message : format.toJson(message), origin, offset, deleted);
        } catch (IOException e) {
            return records.unreadable(
                    Base64.getEncoder().encodeToString(message), origin, offset, PipelineException.describe(e));
        }
    }
}
