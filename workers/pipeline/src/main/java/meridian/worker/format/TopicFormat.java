package meridian.worker.format;

import static org.apache.flink.util.Preconditions.checkArgument;

import com.google.protobuf.Descriptors.DescriptorValidationException;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.Map;
import meridian.base.Bytes;
import meridian.base.LruMap;
import meridian.pipeline.Format;
import meridian.pipeline.TopicSchema;
import meridian.worker.common.PipelineException;
import meridian.worker.storage.Storage;
import org.apache.flink.core.fs.Path;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.conversion.DataStructureConverters;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.util.function.FunctionWithException;
import org.jspecify.annotations.Nullable;

/**
 * Converts the messages of a topic to JSON, and rows to messages. It loads schemas on first use, and is not thread-safe. A {@link
 * PipelineException} means that a schema is not available, which is no reason to reject a record.
 */
public final class TopicFormat implements Serializable {
    /** A schema has at most this size, together with its references. */
    static final int SCHEMA_BYTES_MAX = 1 << 20;

    private static final int SCHEMAS_CACHED = 64;
    private static final byte MAGIC = 0;
    private static final int PREFIX_BYTES = 1 + Integer.BYTES;

    private final Format format;
    private final TopicSchema schema;
    private final Storage storage;
    private transient @Nullable Decoder decoder;

    /** Writes the rest of a message as one JSON value. */
    interface Decoder {
        void decode(ByteBuffer message, JsonOutput out) throws IOException;
    }

    /** Writes a row, and throws if a value does not fit. */
    interface Encoder {
        void encode(Object row, OutputStream out) throws IOException;
    }

    /** A parsed schema. */
    interface Codec extends Decoder {
        /** Throws if the columns do not fit. */
        Encoder encoder(RowType type);
    }

    public TopicFormat(Format format, TopicSchema schema, Storage storage) {
        this.format = format;
        this.schema = schema;
        this.storage = storage;
    }

    /** Throws unless the file is valid, or the registry responds like one. */
    public void check() {
        switch (schema.origin()) {
            case TopicSchema.File file -> read(file);
            case TopicSchema.Registry origin -> registry(origin).check();
        }
    }

    /** Throws an {@link IOException} if the message is invalid. */
    public byte[] toJson(byte[] message) throws IOException {
        if (decoder == null) {
            decoder = switch (schema.origin()) {
                case TopicSchema.File file -> read(file);
                case TopicSchema.Registry origin -> byId(registry(origin));
            };
        }
        try {
            JsonOutput out = new JsonOutput();
            decoder.decode(ByteBuffer.wrap(message), out);
            return out.finish();
        } catch (PipelineException e) {
            throw e;
        } catch (EOFException _) {
            throw new IOException("the message is truncated");
        } catch (RuntimeException e) {
            // The libraries report invalid input with many kinds of exceptions.
            throw new IOException(e);
        }
    }

    /** Unknown ids are not cached, because the next schema that is registered may get one of them. */
    private Decoder byId(SchemaRegistry registry) {
        Map<Integer, Decoder> cache = new LruMap<>(SCHEMAS_CACHED);
        return (message, out) -> {
            checkArgument(
                    message.remaining() >= PREFIX_BYTES && message.get() == MAGIC && message.getInt(1) >= 0,
                    "the message does not begin with a schema id");
            cache.computeIfAbsent(message.getInt(), id -> parseOrReject(registry.byId(id)))
                    .decode(message, out);
        };
    }

    /** A message can name any schema of the registry, so an invalid one must not stop the pipeline. */
    private Decoder parseOrReject(SchemaRegistry.Entry entry) {
        try {
            return parse(entry.text(), entry.references());
        } catch (IllegalArgumentException e) {
            return (_, _) -> {
                throw e;
            };
        }
    }

    /** Throws if the columns do not fit the schema. The function throws if the values of a row do not. */
    public FunctionWithException<RowData, byte[], IOException> encoder(String topic, RowType type) {
        return switch (schema.origin()) {
            case TopicSchema.File file -> prefixed(new byte[0], read(file), type);
            case TopicSchema.Registry origin -> {
                SchemaRegistry.Entry latest = registry(origin).latest(topic + "-value");
                yield prefixed(
                        ByteBuffer.allocate(PREFIX_BYTES)
                                .put(MAGIC)
                                .putInt(latest.id())
                                .array(),
                        parse(latest.text(), latest.references()),
                        type);
            }
        };
    }

    private static FunctionWithException<RowData, byte[], IOException> prefixed(
            byte[] prefix, Codec codec, RowType type) {
        Encoder encoder = codec.encoder(type);
        var rows = DataStructureConverters.getConverter(DataTypes.of(type));
        rows.open(TopicFormat.class.getClassLoader());
        return row -> {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            out.writeBytes(prefix);
            encoder.encode(rows.toExternal(row), out);
            return out.toByteArray();
        };
    }

    private SchemaRegistry registry(TopicSchema.Registry origin) {
        return new SchemaRegistry(origin.connection(), format, storage.environment());
    }

    private Codec read(TopicSchema.File file) {
        Path path = storage.pathOf(file.location().toString());
        try (InputStream in = path.getFileSystem().open(path)) {
            byte[] text = in.readNBytes(SCHEMA_BYTES_MAX + 1);
            checkArgument(text.length <= SCHEMA_BYTES_MAX, "it exceeds %s bytes", SCHEMA_BYTES_MAX);
            return parse(Bytes.wrap(text).toUtf8(), Map.of());
        } catch (IOException | IllegalArgumentException e) {
            throw new PipelineException("Failed to read " + file.location(), e);
        }
    }

    private Codec parse(String text, Map<String, String> references) {
        try {
            return format == Format.AVRO
                    ? AvroCodec.parse(text, references.values())
                    : ProtobufCodec.of(
                            ProtoFiles.parse(text, references),
                            schema.message(),
                            schema.origin() instanceof TopicSchema.Registry);
        } catch (DescriptorValidationException | IOException | RuntimeException | StackOverflowError e) {
            throw new IllegalArgumentException("invalid schema: " + PipelineException.describe(e));
        }
    }
}
