package meridian.worker.job;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import meridian.base.Bytes;
import meridian.pipeline.Format;
import meridian.worker.common.PipelineException;
import meridian.worker.storage.Storage;
import org.apache.flink.connector.file.sink.compactor.RecordWiseFileCompactor;
import org.apache.flink.core.fs.Path;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.core.JsonProcessingException;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.MappingIterator;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.dataformat.csv.CsvMapper;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.dataformat.csv.CsvParser;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.jspecify.annotations.Nullable;

/** Reads an object of a source. Every format becomes JSON, so that {@link RecordParser} applies the same rules to all. */
final class ObjectReader {
    private static final int LINE_BYTES_MAX = 1 << 20;

    private final RecordParser parser;
    private final Path object;
    private final StringData origin;
    private long number;

    private ObjectReader(RecordParser parser, Path object) {
        this.parser = parser;
        this.object = object;
        this.origin = StringData.fromString(Storage.url(object));
    }

    /** Flink's reader of rows, with a narrower exception. */
    interface Cursor extends RecordWiseFileCompactor.Reader<RowData>, Closeable {}

    /** Returns null at the end. */
    interface Next {
        @Nullable
        RowData read() throws IOException;
    }

    /** Its errors name the object. */
    record Opened(Path object, Closeable resource, Next next) implements Cursor {
        @Override
        public @Nullable RowData read() {
            try {
                return next.read();
            } catch (IOException | RuntimeException e) {
                throw new PipelineException("Failed to read " + Storage.url(object), e);
            }
        }

        @Override
        public void close() throws IOException {
            resource.close();
        }
    }

    /** One rejected record stands for an object that cannot be opened. */
    record Skipped(Iterator<RowData> notice) implements Cursor {
        @Override
        public @Nullable RowData read() {
            return notice.hasNext() ? notice.next() : null;
        }

        @Override
        public void close() {}
    }

    static Cursor open(Format format, RecordParser parser, Path object) {
        ObjectReader reader = new ObjectReader(parser, object);
        try {
            return switch (format) {
                case JSON -> reader.json();
                case CSV -> reader.csv();
                case PARQUET -> reader.parquet();
                case AVRO, PROTOBUF -> throw new IllegalArgumentException(format + " applies only to topics");
            };
        } catch (FileNotFoundException _) {
            return reader.skip("the object was deleted before it was read completely");
        } catch (ZipException e) {
            return reader.skip("the object was skipped: " + e.getMessage());
        } catch (IOException | RuntimeException e) {
            throw new PipelineException("Failed to read " + Storage.url(object), e);
        }
    }

    static List<RowData> take(RecordWiseFileCompactor.Reader<RowData> reader, int limit) throws IOException {
        List<RowData> rows = new ArrayList<>();
        for (RowData row; rows.size() < limit && (row = reader.read()) != null; ) {
            rows.add(row);
        }
        return rows;
    }

    private RowData parse(byte[] json) {
        return parser.parse(json, origin, ++number, false);
    }

    private RowData unreadable(String record, String reason) {
        return parser.unreadable(record, origin, ++number, reason);
    }

    private Cursor skip(String reason) {
        return new Skipped(List.of(unreadable("", reason)).iterator());
    }

    private InputStream content() throws IOException {
        InputStream content = object.getFileSystem().open(object);
        try {
            return new BufferedInputStream(object.getName().endsWith(".gz") ? new GZIPInputStream(content) : content);
        } catch (IOException e) {
            content.close();
            throw e;
        }
    }

    /** A longer line is truncated, and then rejected as invalid JSON. */
    private Cursor json() throws IOException {
        InputStream in = content();
        byte[] line = new byte[LINE_BYTES_MAX];
        return new Opened(object, in, () -> {
            int length = 0;
            for (int next = in.read(); next >= 0 && (next != '\n' || length == 0); next = in.read()) {
                if (next != '\n' && next != '\r' && length < line.length) {
                    line[length++] = (byte) next;
                }
            }
            return length == 0 ? null : parse(Arrays.copyOf(line, length));
        });
    }

    private Cursor csv() throws IOException {
        MappingIterator<String[]> lines = new CsvMapper()
                .enable(CsvParser.Feature.WRAP_AS_ARRAY)
                .enable(CsvParser.Feature.SKIP_EMPTY_LINES)
                .readerFor(String[].class)
                .readValues(new InputStreamReader(content(), StandardCharsets.UTF_8));
        String[] header = lines.hasNextValue() ? lines.nextValue() : new String[] {""};
        header[0] = header[0].replace("\ufeff", "");
        boolean foreign =
                Collections.disjoint(List.of(header), parser.columnType().getFieldNames());
        return new Opened(object, lines, () -> {
            try {
                if (!lines.hasNextValue()) {
                    return null;
                }
                String[] values = lines.nextValue();
                return foreign
                        ? unreadable(String.join(",", values), "the header has none of the columns")
                        : parse(header, values);
            } catch (JsonProcessingException e) {
                lines.close();
                return unreadable("", "the rest of the object was skipped: " + e.getOriginalMessage());
            }
        });
    }

    private RowData parse(String[] header, String[] values) {
        if (values.length != header.length) {
            return unreadable(String.join(",", values), values.length + " values for " + header.length + " columns");
        }
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        IntStream.range(0, header.length)
                .filter(i -> !values[i].isEmpty())
                .forEach(i -> json.put(header[i], values[i]));
        return parse(Bytes.utf8(json.toString()).array());
    }

    private Cursor parquet() throws IOException {
        ParquetFile rows = new ParquetFile(parser.columnType(), object);
        Rows.Json json = new Rows.Json(parser.columnType());
        return new Opened(object, rows, () -> {
            RowData row = rows.read();
            return row == null ? null : parse(json.serialize(row));
        });
    }
}
