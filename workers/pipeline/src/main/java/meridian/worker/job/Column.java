package meridian.worker.job;

import java.io.IOException;
import java.io.Serializable;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import meridian.worker.common.PipelineException;
import org.apache.flink.formats.common.TimestampFormat;
import org.apache.flink.formats.json.JsonToRowDataConverters;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.core.JsonParser;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.core.JsonToken;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.data.binary.BinaryStringData;
import org.apache.flink.table.data.binary.BinaryStringDataUtil;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.NullType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.jspecify.annotations.Nullable;

/** A column of a source: converts JSON values to Flink's internal types. Methods throw if a value does not fit. */
record Column(
        String name, LogicalType type, @Nullable String fallback, JsonToRowDataConverters.JsonToRowDataConverter nested)
        implements Serializable {
    private static final Set<LogicalTypeRoot> SCALARS = EnumSet.of(
            LogicalTypeRoot.VARCHAR,
            LogicalTypeRoot.BOOLEAN,
            LogicalTypeRoot.INTEGER,
            LogicalTypeRoot.BIGINT,
            LogicalTypeRoot.FLOAT,
            LogicalTypeRoot.DOUBLE,
            LogicalTypeRoot.DECIMAL,
            LogicalTypeRoot.DATE,
            LogicalTypeRoot.TIMESTAMP_WITHOUT_TIME_ZONE);
    private static final Set<LogicalTypeRoot> NESTED =
            EnumSet.of(LogicalTypeRoot.ARRAY, LogicalTypeRoot.MAP, LogicalTypeRoot.ROW, LogicalTypeRoot.VARBINARY);
    private static final DateTimeFormatter TIMESTAMP = new DateTimeFormatterBuilder()
            .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
            .optionalStart()
            .parseLenient()
            .appendOffset("+HH", "Z")
            .optionalEnd()
            .parseDefaulting(ChronoField.OFFSET_SECONDS, 0)
            .toFormatter(Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT);
    private static final long MILLIS_MIN = Instant.parse("0001-01-01T00:00:00Z").toEpochMilli();
    private static final long MILLIS_MAX =
            Instant.parse("9999-12-31T23:59:59.999Z").toEpochMilli();
    /** Scaling a number such as 1e999999999 would take minutes. */
    private static final int DIGITS_MAX = 400;

    /** @param sqlType has passed {@link SqlText#check} */
    static Column of(String name, String sqlType, @Nullable String fallback) {
        // This parser has a lexer of its own, so the text is restricted to what both read alike.
        LogicalType type = !sqlType.matches("[\\w\\s,()<>`]+")
                ? new NullType()
                : LogicalTypeParser.parse(
                        sqlType.equalsIgnoreCase("timestamp") ? "timestamp(3)" : sqlType,
                        ClassLoader.getPlatformClassLoader());
        if (!type.isNullable() || !(SCALARS.contains(type.getTypeRoot()) || NESTED.contains(type.getTypeRoot()))) {
            throw new PipelineException(
                    "'" + sqlType
                            + "' is not one of string, boolean, int, bigint, float, double, decimal(P,S), date, timestamp, bytes, array<T>, map<string,T> and row<NAME T>");
        }
        Column column = new Column(
                name,
                type,
                fallback,
                new JsonToRowDataConverters(false, false, TimestampFormat.ISO_8601).createConverter(type));
        try {
            var _ = column.defaultValue();
        } catch (RuntimeException _) {
            throw new PipelineException("the default '" + fallback + "' is not a valid " + sqlType);
        }
        return column;
    }

    @Nullable
    Object defaultValue() {
        return fallback == null ? null : parse(fallback);
    }

    /** Consumes the value at the parser's current token. */
    @Nullable
    Object read(JsonParser json) throws IOException {
        JsonToken token = json.currentToken();
        LogicalTypeRoot root = type.getTypeRoot();
        if (token == JsonToken.VALUE_NULL) {
            return null;
        }
        if (token == JsonToken.VALUE_NUMBER_INT && json.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
            if (root == LogicalTypeRoot.BIGINT) {
                return json.getLongValue();
            }
            if (root == LogicalTypeRoot.TIMESTAMP_WITHOUT_TIME_ZONE) {
                return timestamp(json.getLongValue());
            }
        }
        if (NESTED.contains(root)) {
            JsonNode value = json.readValueAsTree();
            checkDecimals(type, value);
            return nested.convert(value);
        }
        return parse(token.isStructStart() ? json.<JsonNode>readValueAsTree().toString() : json.getText());
    }

    /** Flink's converter of nested values does not limit the digits. */
    private static void checkDecimals(LogicalType type, JsonNode value) {
        if (type instanceof RowType row) {
            row.getFields().forEach(field -> checkDecimals(field.getType(), value.path(field.getName())));
        } else if (!type.getChildren().isEmpty()) {
            value.forEach(element -> checkDecimals(type.getChildren().getLast(), element));
        } else if (type instanceof DecimalType && (value.isNumber() || value.isTextual())) {
            var _ = number(value.asText());
        }
    }

    private Object parse(String text) {
        return switch (type.getTypeRoot()) {
            // The JDK encodes faster than Flink does later, when it hashes or stores the text.
            case VARCHAR -> StringData.fromBytes(text.getBytes(StandardCharsets.UTF_8));
            case BOOLEAN -> BinaryStringDataUtil.toBoolean(BinaryStringData.fromString(text));
            case INTEGER -> number(text).intValueExact();
            case BIGINT -> number(text).longValueExact();
            case FLOAT -> inRange(Float.valueOf(text), text);
            case DOUBLE -> inRange(Double.valueOf(text), text);
            case DECIMAL ->
                Objects.requireNonNull(DecimalData.fromBigDecimal(
                        number(text), ((DecimalType) type).getPrecision(), ((DecimalType) type).getScale()));
            case DATE -> Math.toIntExact(LocalDate.parse(text).toEpochDay());
            case TIMESTAMP_WITHOUT_TIME_ZONE ->
                timestamp(
                        text.indexOf(':') < 0
                                ? Long.parseLong(text)
                                : TIMESTAMP
                                        .parse(text.replace(' ', 'T'), Instant::from)
                                        .toEpochMilli());
            default -> throw new IllegalArgumentException("not a scalar type");
        };
    }

    private static Number inRange(Number parsed, String text) {
        if (Double.isInfinite(parsed.doubleValue()) && !text.endsWith("Infinity")) {
            throw new NumberFormatException("out of range");
        }
        return parsed;
    }

    private static BigDecimal number(String text) {
        BigDecimal number = text.length() > DIGITS_MAX ? null : new BigDecimal(text);
        if (number == null || Math.abs((long) number.scale()) > DIGITS_MAX) {
            throw new NumberFormatException("too many digits");
        }
        return number;
    }

    private static TimestampData timestamp(long millis) {
        if (millis < MILLIS_MIN || millis > MILLIS_MAX) {
            throw new IllegalArgumentException("out of range");
        }
        return TimestampData.fromEpochMillis(millis);
    }
}
