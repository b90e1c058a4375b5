package meridian.worker.format;

import static org.apache.flink.util.Preconditions.checkArgument;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.Collection;
import java.util.List;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.flink.table.types.logical.RowType;

/** Reads Avro value by value, and not with a {@code DatumReader}, so that the limits apply before memory is allocated. */
record AvroCodec(Schema root) implements TopicFormat.Codec {
    static final long NANOS_PER_SECOND = 1_000_000_000;

    static AvroCodec parse(String text, Collection<String> references) {
        // Registries accept invalid defaults, and reading does not need them.
        Schema.Parser parser = new Schema.Parser().setValidateDefaults(false);
        references.forEach(parser::parse);
        return new AvroCodec(parser.parse(text));
    }

    static String logicalType(Schema schema) {
        return schema.getLogicalType() == null ? "" : schema.getLogicalType().getName();
    }

    /** Returns the resolution of a timestamp. */
    static long unitsPerSecond(String logicalType) {
        return logicalType.endsWith("millis") ? 1000 : logicalType.endsWith("micros") ? 1_000_000 : NANOS_PER_SECOND;
    }

    @Override
    public TopicFormat.Encoder encoder(RowType type) {
        Converter converter = AvroValues.converter(type, root, "");
        GenericDatumWriter<Object> writer = new GenericDatumWriter<>(root);
        return (row, out) ->
                writer.write(converter.apply(row), EncoderFactory.get().directBinaryEncoder(out, null));
    }

    @Override
    @SuppressWarnings("ByteBufferBackingArray") // The buffer wraps a whole array.
    public void decode(ByteBuffer message, JsonOutput out) throws IOException {
        BinaryDecoder in =
                DecoderFactory.get().binaryDecoder(message.array(), message.position(), message.remaining(), null);
        value(root, in, out);
        checkArgument(in.isEnd(), "the message has more bytes than its schema describes");
    }

    private static void value(Schema schema, BinaryDecoder in, JsonOutput out) throws IOException {
        switch (schema.getType()) {
            case NULL -> out.next().writeNull();
            case BOOLEAN -> out.next().writeBoolean(in.readBoolean());
            case INT -> number(logicalType(schema), in.readInt(), out);
            case LONG -> number(logicalType(schema), in.readLong(), out);
            case FLOAT -> out.next().writeNumber(in.readFloat());
            case DOUBLE -> out.next().writeNumber(in.readDouble());
            case STRING -> out.next().writeString(string(in));
            case BYTES -> binary(schema, bytes(in, in.readLong()), out);
            case FIXED -> binary(schema, bytes(in, schema.getFixedSize()), out);
            case ENUM -> out.next().writeString(choose(schema.getEnumSymbols(), in.readEnum()));
            case UNION -> value(choose(schema.getTypes(), in.readIndex()), in, out);
            case RECORD -> {
                out.next().writeStartObject();
                for (Schema.Field field : schema.getFields()) {
                    out.json.writeFieldName(field.name());
                    value(field.schema(), in, out);
                }
                out.json.writeEndObject();
            }
            case ARRAY -> {
                out.next().writeStartArray();
                for (long left = in.readArrayStart(); left > 0; left = left > 1 ? left - 1 : in.arrayNext()) {
                    value(schema.getElementType(), in, out);
                }
                out.json.writeEndArray();
            }
            case MAP -> {
                out.next().writeStartObject();
                for (long left = in.readMapStart(); left > 0; left = left > 1 ? left - 1 : in.mapNext()) {
                    out.json.writeFieldName(string(in));
                    value(schema.getValueType(), in, out);
                }
                out.json.writeEndObject();
            }
        }
    }

    private static <T> T choose(List<T> choices, int index) {
        checkArgument(index >= 0 && index < choices.size(), "the index of a union or an enum is out of range");
        return choices.get(index);
    }

    private static void number(String type, long value, JsonOutput out) throws IOException {
        if (type.equals("date")) {
            out.next().writeString(LocalDate.ofEpochDay(value).toString());
        } else if (type.contains("timestamp-")) {
            long units = unitsPerSecond(type);
            out.timestamp(
                    Math.floorDiv(value, units), (int) (Math.floorMod(value, units) * (NANOS_PER_SECOND / units)));
        } else {
            out.next().writeNumber(value);
        }
    }

    private static void binary(Schema schema, byte[] value, JsonOutput out) throws IOException {
        if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
            out.decimal(value, decimal.getScale());
        } else {
            out.next().writeBinary(value);
        }
    }

    private static String string(BinaryDecoder in) throws IOException {
        return new String(bytes(in, in.readLong()), StandardCharsets.UTF_8);
    }

    private static byte[] bytes(BinaryDecoder in, long length) throws IOException {
        checkArgument(length >= 0 && length <= in.inputStream().available(), "a length exceeds the message");
        byte[] bytes = new byte[(int) length];
        in.readFixed(bytes);
        return bytes;
    }
}
