package meridian.worker.format;

import static meridian.worker.format.Converter.number;
import static meridian.worker.format.Converter.required;
import static meridian.worker.format.Converter.when;
import static org.apache.flink.util.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.server.config.Kind;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.Row;
import org.jspecify.annotations.Nullable;

/** Matches columns with the fields of a Protobuf message by name. */
final class ProtobufValues {
    private ProtobufValues() {}

    /** Throws if the type does not fit. A null leaves its field unset. */
    static Converter row(RowType type, Descriptor message, String path) {
        List<String> names =
                message.getFields().stream().map(FieldDescriptor::getName).toList();
        List<Converter> converters = type.getFields().stream()
                .map(column -> field(
                        column.getType(),
                        message.findFieldByName(column.getName()),
                        Converter.path(path, column.getName(), names)))
                .toList();
        message.getFields().stream()
                .filter(FieldDescriptor::isRequired)
                .map(FieldDescriptor::getName)
                .forEach(name -> checkArgument(
                        type.getFieldIndex(name) >= 0,
                        "the schema requires a column %s",
                        Converter.path(path, name, names)));
        List<FieldDescriptor> fields =
                type.getFieldNames().stream().map(message::findFieldByName).toList();
        return row -> {
            DynamicMessage.Builder builder = DynamicMessage.newBuilder(message);
            for (int i = 0; i < fields.size(); i++) {
                Object value = ((Row) row).getField(i);
                if (value != null) {
                    OneofDescriptor oneOf = fields.get(i).getContainingOneof();
                    if (oneOf != null && builder.hasOneof(oneOf)) {
                        throw new IllegalArgumentException(
                                "several columns of the oneof " + oneOf.getName() + " have values");
                    }
                    builder.setField(fields.get(i), converters.get(i).apply(value));
                }
            }
            return builder.build();
        };
    }

    private static Converter field(LogicalType type, FieldDescriptor field, String path) {
        if (!field.isRepeated()) {
            return single(type, field, path);
        }
        if (type instanceof ArrayType array) {
            Converter element = single(array.getElementType(), field, path);
            return value -> Stream.of((Object[]) value)
                    .map(each -> element.apply(required(each, path)))
                    .toList();
        }
        if (type instanceof MapType map && field.isMapField()) {
            Descriptor entry = field.getMessageType();
            Converter keys = single(map.getKeyType(), entry.findFieldByNumber(1), path);
            Converter values = single(map.getValueType(), entry.findFieldByNumber(2), path);
            return value -> ((Map<?, ?>) value)
                    .entrySet().stream()
                            .map(each -> build(
                                    entry,
                                    keys.apply(required(each.getKey(), path)),
                                    values.apply(required(each.getValue(), path))))
                            .toList();
        }
        throw Converter.mismatch(path, type, field.isMapField() ? "a map" : "a repeated field");
    }

    private static Converter single(LogicalType type, FieldDescriptor field, String path) {
        boolean isText = type.is(LogicalTypeFamily.CHARACTER_STRING);
        Converter converter = switch (field.getJavaType()) {
            case INT ->
                ProtobufCodec.isUnsigned(field)
                        ? when(type.is(LogicalTypeFamily.INTEGER_NUMERIC), value ->
                                (int) unsigned(value, 0xffffffffL, path))
                        : number(type, Integer.class);
            case LONG ->
                ProtobufCodec.isUnsigned(field)
                        ? when(
                                type.is(LogicalTypeFamily.INTEGER_NUMERIC),
                                value -> unsigned(value, Long.MAX_VALUE, path))
                        : number(type, Long.class);
            case FLOAT -> number(type, Float.class);
            case DOUBLE -> number(type, Double.class);
            case BOOLEAN -> when(type.is(LogicalTypeRoot.BOOLEAN), value -> value);
            case STRING -> when(isText, value -> value);
            case BYTE_STRING ->
                when(type.is(LogicalTypeFamily.BINARY_STRING), value -> ByteString.copyFrom((byte[]) value));
            case ENUM ->
                when(
                        isText,
                        value -> Optional.ofNullable(field.getEnumType().findValueByName((String) value))
                                .orElseThrow(() -> new IllegalArgumentException(
                                        "the enum of " + path + " has no value " + value)));
            case MESSAGE ->
                type instanceof RowType row
                        ? row(row, field.getMessageType(), path)
                        : wellKnown(type, field.getMessageType(), path);
        };
        if (converter == null) {
            throw Converter.mismatch(
                    path,
                    type,
                    field.toProto().hasTypeName() ? field.toProto().getTypeName() : Kind.written(field.getType()));
        }
        return converter;
    }

    private static long unsigned(Object value, long max, String path) {
        long number = ((Number) value).longValue();
        checkArgument(number >= 0 && number <= max, "%s is out of range", path);
        return number;
    }

    private static @Nullable Converter wellKnown(LogicalType type, Descriptor message, String path) {
        if (ProtobufCodec.isWrapper(message)) {
            Converter wrapped = single(type, message.findFieldByNumber(1), path);
            return value -> build(message, wrapped.apply(value));
        }
        return switch (message.getFullName()) {
            case ProtobufCodec.TIMESTAMP ->
                when(type.is(LogicalTypeFamily.TIMESTAMP), value -> {
                    Instant time = Converter.instant(value);
                    return build(message, time.getEpochSecond(), time.getNano());
                });
            case ProtobufCodec.DATE ->
                when(type.is(LogicalTypeRoot.DATE), value -> {
                    LocalDate date = (LocalDate) value;
                    return build(message, date.getYear(), date.getMonthValue(), date.getDayOfMonth());
                });
            case ProtobufCodec.DECIMAL ->
                when(type.is(LogicalTypeRoot.DECIMAL), value -> {
                    BigDecimal number = (BigDecimal) value;
                    return build(
                            message,
                            ByteString.copyFrom(number.unscaledValue().toByteArray()),
                            number.precision(),
                            number.scale());
                });
            default -> null;
        };
    }

    /** Sets the fields with the numbers from 1. */
    private static Message build(Descriptor type, Object... values) {
        DynamicMessage.Builder builder = DynamicMessage.newBuilder(type);
        for (int i = 0; i < values.length; i++) {
            builder.setField(type.findFieldByNumber(i + 1), values[i]);
        }
        return builder.build();
    }
}
