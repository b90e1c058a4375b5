package meridian.worker.format;

import static meridian.worker.format.Converter.number;
import static meridian.worker.format.Converter.required;
import static meridian.worker.format.Converter.when;
import static org.apache.flink.util.Preconditions.checkArgument;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.avro.Conversions;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.Row;
import org.jspecify.annotations.Nullable;

/** Matches columns with the fields of an Avro schema by name. */
final class AvroValues {
    private static final Conversions.DecimalConversion DECIMALS = new Conversions.DecimalConversion();

    private AvroValues() {}

    /** Throws if the type does not fit. */
    static Converter converter(LogicalType type, Schema schema, String path) {
        boolean isText = type.is(LogicalTypeFamily.CHARACTER_STRING);
        String logical = AvroCodec.logicalType(schema);
        Converter converter = switch (schema.getType()) {
            case NULL -> null;
            case BOOLEAN -> when(type.is(LogicalTypeRoot.BOOLEAN), value -> value);
            case INT ->
                logical.equals("date")
                        ? when(type.is(LogicalTypeRoot.DATE), value -> (int) ((LocalDate) value).toEpochDay())
                        : number(type, Integer.class);
            case LONG ->
                logical.contains("timestamp-")
                        ? when(type.is(LogicalTypeFamily.TIMESTAMP), timestamp(AvroCodec.unitsPerSecond(logical)))
                        : number(type, Long.class);
            case FLOAT -> number(type, Float.class);
            case DOUBLE -> number(type, Double.class);
            case STRING -> when(isText, value -> value);
            case ENUM ->
                when(isText, value -> {
                    checkArgument(schema.hasEnumSymbol((String) value), "the enum of %s has no value %s", path, value);
                    return new GenericData.EnumSymbol(schema, value);
                });
            case BYTES, FIXED -> binary(type, schema, path);
            case UNION -> union(type, schema, path);
            case RECORD -> type instanceof RowType row ? record(row, schema, path) : null;
            case ARRAY -> type instanceof ArrayType array ? array(array, schema.getElementType(), path) : null;
            case MAP -> type instanceof MapType map ? map(map, schema.getValueType(), path) : null;
        };
        if (converter == null) {
            throw Converter.mismatch(
                    path,
                    type,
                    schema.getLogicalType() instanceof LogicalTypes.Decimal decimal
                            ? "decimal(" + decimal.getPrecision() + "," + decimal.getScale() + ")"
                            : logical.isEmpty() ? schema.getName() : logical);
        }
        return converter;
    }

    private static Converter timestamp(long units) {
        return value -> {
            Instant time = Converter.instant(value);
            return Math.addExact(
                    Math.multiplyExact(time.getEpochSecond(), units),
                    time.getNano() / (AvroCodec.NANOS_PER_SECOND / units));
        };
    }

    /** The precision of a decimal is checked for each value, because that of a sum is always 38. */
    private static @Nullable Converter binary(LogicalType type, Schema schema, String path) {
        boolean isFixed = schema.getType() == Schema.Type.FIXED;
        if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
            return when(
                    type instanceof DecimalType column && column.getScale() <= decimal.getScale(),
                    value -> isFixed
                            ? DECIMALS.toFixed((BigDecimal) value, schema, decimal)
                            : DECIMALS.toBytes((BigDecimal) value, schema, decimal));
        }
        return when(type.is(LogicalTypeFamily.BINARY_STRING), value -> {
            byte[] bytes = (byte[]) value;
            checkArgument(!isFixed || bytes.length == schema.getFixedSize(), "%s has the wrong length", path);
            return isFixed ? new GenericData.Fixed(schema, bytes) : ByteBuffer.wrap(bytes);
        });
    }

    /** Takes the first branch that fits. */
    private static Converter union(LogicalType type, Schema schema, String path) {
        IllegalArgumentException mismatch = Converter.mismatch(path, type, "null");
        for (Schema branch : schema.getTypes()) {
            try {
                return converter(type, branch, path);
            } catch (IllegalArgumentException e) {
                mismatch = branch.isNullable() ? mismatch : e;
            }
        }
        throw mismatch;
    }

    private static Converter record(RowType type, Schema schema, String path) {
        List<String> names = schema.getFields().stream().map(Schema.Field::name).toList();
        type.getFieldNames().forEach(column -> Converter.path(path, column, names));
        List<BiConsumer<Row, GenericData.Record>> setters = new ArrayList<>();
        for (Schema.Field field : schema.getFields()) {
            int column = type.getFieldIndex(field.name());
            String at = Converter.path(path, field.name(), names);
            if (column >= 0) {
                Slot slot = new Slot(type.getTypeAt(column), field.schema(), at);
                setters.add((row, record) -> record.put(field.pos(), slot.convert(row.getField(column))));
            } else if (field.hasDefaultValue()) {
                Object fallback = GenericData.get().getDefaultValue(field);
                setters.add((_, record) -> record.put(field.pos(), fallback));
            } else {
                checkArgument(field.schema().isNullable(), "the schema requires a column %s", at);
            }
        }
        return row -> {
            GenericData.Record record = new GenericData.Record(schema);
            setters.forEach(setter -> setter.accept((Row) row, record));
            return record;
        };
    }

    private static Converter array(ArrayType type, Schema element, String path) {
        Slot slot = new Slot(type.getElementType(), element, path);
        return value -> {
            List<@Nullable Object> elements = new ArrayList<>();
            for (Object each : (Object[]) value) {
                elements.add(slot.convert(each));
            }
            return elements;
        };
    }

    private static @Nullable Converter map(MapType type, Schema values, String path) {
        Slot slot = new Slot(type.getValueType(), values, path);
        return when(type.getKeyType().is(LogicalTypeFamily.CHARACTER_STRING), value -> {
            Map<Object, @Nullable Object> entries = new HashMap<>();
            ((Map<?, ?>) value).forEach((key, each) -> entries.put(required(key, path), slot.convert(each)));
            return entries;
        });
    }

    /** Converts a field or an element, which can be null. */
    private record Slot(Converter converter, boolean isNullable, String path) {
        Slot(LogicalType type, Schema schema, String path) {
            this(AvroValues.converter(type, schema, path), schema.isNullable(), path);
        }

        @Nullable
        Object convert(@Nullable Object value) {
            return value == null && isNullable ? null : converter.apply(required(value, path));
        }
    }
}
