package meridian.worker.format;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import meridian.pipeline.PipelineFile;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.jspecify.annotations.Nullable;

/** Converts a value of a column, in Flink's default Java class, to the class that Avro or Protobuf has for its field. */
interface Converter {
    Object apply(Object value);

    /** Returns the conversion of a number to a class that has all its values, or null. */
    static @Nullable Converter number(LogicalType type, Class<? extends Number> target) {
        boolean isInteger = type.is(LogicalTypeFamily.INTEGER_NUMERIC);
        boolean isInt = isInteger && !type.is(LogicalTypeRoot.BIGINT);
        if (target == Integer.class && isInt) {
            return value -> ((Number) value).intValue();
        }
        if (target == Long.class && isInteger) {
            return value -> ((Number) value).longValue();
        }
        if (target == Double.class && (isInt || type.is(LogicalTypeFamily.APPROXIMATE_NUMERIC))) {
            return value -> ((Number) value).doubleValue();
        }
        return when(target == Float.class && type.is(LogicalTypeRoot.FLOAT), value -> value);
    }

    static @Nullable Converter when(boolean fits, Converter converter) {
        return fits ? converter : null;
    }

    static Instant instant(Object timestamp) {
        return timestamp instanceof LocalDateTime local ? local.toInstant(ZoneOffset.UTC) : (Instant) timestamp;
    }

    /** Returns the path of a column within a row, and throws unless the schema has a field for it. */
    static String path(String row, String column, List<String> fields) {
        String path = row.isEmpty() ? column : row + "." + column;
        if (!fields.contains(column)) {
            throw new IllegalArgumentException(
                    "column " + path + " is not in the schema: " + PipelineFile.unknown("field", column, fields));
        }
        return path;
    }

    static IllegalArgumentException mismatch(String path, LogicalType type, String field) {
        return new IllegalArgumentException((path.isEmpty() ? "the row" : "column " + path) + " has the type "
                + type.copy(true).asSummaryString() + ", which does not fit " + field + " in the schema");
    }

    static Object required(@Nullable Object value, String path) {
        if (value == null) {
            throw new IllegalArgumentException("the schema allows no null in " + path);
        }
        return value;
    }
}
