package meridian.worker.format;

import static org.apache.flink.util.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.RowType;

/**
 * Reads Protobuf. Unlike in its canonical JSON, fields have their declared names and their defaults, and dates and decimals are scalars.
 *
 * @param isIndexed whether a message begins with the position of its type in the file, as in Confluent's wire format
 */
record ProtobufCodec(Descriptor root, boolean isIndexed) implements TopicFormat.Codec {
    static final String TIMESTAMP = "google.protobuf.Timestamp";
    static final String DATE = "google.type.Date";
    static final String DECIMAL = "confluent.type.Decimal";

    /** @param name of a message, with or without its package; empty for the first one */
    static ProtobufCodec of(FileDescriptor file, String name, boolean isIndexed) {
        return withNested(file.getMessageTypes())
                .filter(type -> name.isEmpty()
                        || List.of(name, file.getPackage() + "." + name).contains(type.getFullName()))
                .findFirst()
                .map(type -> new ProtobufCodec(type, isIndexed))
                .orElseThrow(() -> new IllegalArgumentException("there is no message " + name));
    }

    private static Stream<Descriptor> withNested(List<Descriptor> types) {
        return types.stream().flatMap(type -> Stream.concat(Stream.of(type), withNested(type.getNestedTypes())));
    }

    static boolean isWrapper(Descriptor type) {
        return type.getFile().getName().equals("google/protobuf/wrappers.proto");
    }

    static boolean isUnsigned(FieldDescriptor field) {
        return switch (field.getType()) {
            case UINT32, FIXED32, UINT64, FIXED64 -> true;
            default -> false;
        };
    }

    @Override
    public TopicFormat.Encoder encoder(RowType type) {
        Converter converter = ProtobufValues.row(type, root, "");
        List<Integer> indexes = isIndexed ? indexes() : List.of();
        return (row, out) -> {
            Message message = (Message) converter.apply(row);
            CodedOutputStream coded = CodedOutputStream.newInstance(out, message.getSerializedSize());
            for (int index : indexes) {
                coded.writeSInt32NoTag(index);
            }
            message.writeTo(coded);
            coded.flush();
        };
    }

    /** Returns the number of indexes, followed by them. The first message of a file needs none. */
    private List<Integer> indexes() {
        List<Integer> indexes = new ArrayList<>();
        for (Descriptor type = root; type != null; type = type.getContainingType()) {
            indexes.add(0, type.getIndex());
        }
        if (!indexes.equals(List.of(0))) {
            indexes.add(0, indexes.size());
        }
        return indexes;
    }

    @Override
    public void decode(ByteBuffer message, JsonOutput out) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(message);
        Descriptor type = isIndexed ? readType(in) : root;
        message.position(message.position() + in.getTotalBytesRead());
        count(type, in, 0, 0);
        message(
                DiscardUnknownFieldsParser.wrap(
                                DynamicMessage.getDefaultInstance(type).getParserForType())
                        .parseFrom(message),
                out);
    }

    private Descriptor readType(CodedInputStream in) throws IOException {
        List<Descriptor> types = root.getFile().getMessageTypes();
        Descriptor type = types.get(0);
        for (int left = in.readSInt32(); left != 0; left--) {
            int index = in.readSInt32();
            checkArgument(index >= 0 && index < types.size(), "the schema has no message with the index %s", index);
            type = types.get(index);
            types = type.getNestedTypes();
        }
        return type;
    }

    /** Applies the limits before a message is parsed, since the library needs hundreds of bytes for a value of two. */
    private static int count(Descriptor type, CodedInputStream in, int before, int depth) throws IOException {
        // The library allocates an array with an element for each oneof.
        int values = before + type.toProto().getOneofDeclCount();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            JsonOutput.checkLimits(++values, depth);
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null
                    || WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED
                    || !(field.isPackable() || field.getType() == FieldDescriptor.Type.MESSAGE)) {
                in.skipField(tag);
                continue;
            }
            int limit = in.pushLimit(in.readRawVarint32());
            if (field.isPackable()) {
                while (!in.isAtEnd()) {
                    JsonOutput.checkLimits(++values, depth);
                    in.skipField(field.getLiteType().getWireType());
                }
            } else {
                values = count(field.getMessageType(), in, values, depth + 1);
            }
            in.popLimit(limit);
        }
        return values;
    }

    private static void message(Message message, JsonOutput out) throws IOException {
        Descriptor type = message.getDescriptorForType();
        switch (type.getFullName()) {
            case TIMESTAMP -> out.timestamp((Long) get(message, 1), (Integer) get(message, 2));
            case DECIMAL -> out.decimal(((ByteString) get(message, 1)).toByteArray(), (Integer) get(message, 3));
            case DATE ->
                out.next()
                        .writeString(String.format(
                                Locale.ROOT,
                                "%04d-%02d-%02d",
                                (Integer) get(message, 1),
                                (Integer) get(message, 2),
                                (Integer) get(message, 3)));
            default -> {
                if (isWrapper(type)) {
                    field(message, type.findFieldByNumber(1), out);
                    return;
                }
                out.next().writeStartObject();
                for (FieldDescriptor field : type.getFields()) {
                    out.json.writeFieldName(field.getName());
                    field(message, field, out);
                }
                out.json.writeEndObject();
            }
        }
    }

    private static Object get(Message message, int number) {
        return message.getField(message.getDescriptorForType().findFieldByNumber(number));
    }

    private static void field(Message message, FieldDescriptor field, JsonOutput out) throws IOException {
        if (field.isMapField()) {
            Descriptor type = field.getMessageType();
            out.next().writeStartObject();
            for (Object entry : (List<?>) message.getField(field)) {
                out.json.writeFieldName(text(type.findFieldByNumber(1), get((Message) entry, 1)));
                value(type.findFieldByNumber(2), get((Message) entry, 2), out);
            }
            out.json.writeEndObject();
        } else if (field.isRepeated()) {
            out.next().writeStartArray();
            for (Object element : (List<?>) message.getField(field)) {
                value(field, element, out);
            }
            out.json.writeEndArray();
        } else if (field.hasPresence() && !message.hasField(field) && !field.hasDefaultValue()) {
            out.next().writeNull();
        } else {
            value(field, message.getField(field), out);
        }
    }

    private static void value(FieldDescriptor field, Object value, JsonOutput out) throws IOException {
        switch (field.getJavaType()) {
            case INT, LONG -> out.next().writeNumber(text(field, value));
            case FLOAT -> out.next().writeNumber((Float) value);
            case DOUBLE -> out.next().writeNumber((Double) value);
            case BOOLEAN -> out.next().writeBoolean((Boolean) value);
            case STRING, ENUM -> out.next().writeString(text(field, value));
            case BYTE_STRING -> out.next().writeBinary(((ByteString) value).toByteArray());
            case MESSAGE -> message((Message) value, out);
        }
    }

    private static String text(FieldDescriptor field, Object value) {
        if (value instanceof EnumValueDescriptor constant) {
            return constant.getIndex() < 0 ? Integer.toString(constant.getNumber()) : constant.getName();
        }
        if (isUnsigned(field)) {
            return value instanceof Integer small
                    ? Integer.toUnsignedString(small)
                    : Long.toUnsignedString((Long) value);
        }
        return value.toString();
    }
}
