package meridian.sql.telemetry;

import com.google.protobuf.ByteString;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.KeyValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import meridian.server.Json;

/** Turns OTLP's values into texts of limited length. */
final class Values {
    static final int NAME_LENGTH_MAX = 256;
    static final int TEXT_LENGTH_MAX = 32 << 10;

    private Values() {}

    static String name(String text) {
        return cut(text, NAME_LENGTH_MAX);
    }

    static String cut(String text, int length) {
        return text.length() <= length ? text : text.substring(0, length) + "…";
    }

    /** Returns an empty text unless the id has this many bytes. */
    static String id(ByteString id, int bytes) {
        return id.size() == bytes ? HexFormat.of().formatHex(id.toByteArray()) : "";
    }

    static String text(AnyValue value) {
        Object plain = plain(value);
        return cut(plain instanceof List || plain instanceof Map ? json(plain) : plain.toString(), TEXT_LENGTH_MAX);
    }

    private static Object plain(AnyValue value) {
        return switch (value.getValueCase()) {
            case BOOL_VALUE -> Boolean.valueOf(value.getBoolValue());
            case INT_VALUE -> Long.valueOf(value.getIntValue());
            case DOUBLE_VALUE -> Double.valueOf(value.getDoubleValue());
            case BYTES_VALUE ->
                Base64.getEncoder().encodeToString(value.getBytesValue().toByteArray());
            case ARRAY_VALUE ->
                value.getArrayValue().getValuesList().stream()
                        .map(Values::plain)
                        .toList();
            case KVLIST_VALUE ->
                value.getKvlistValue().getValuesList().stream()
                        .collect(Collectors.toMap(
                                KeyValue::getKey,
                                each -> plain(each.getValue()),
                                (_, last) -> last,
                                LinkedHashMap::new));
            default -> value.getStringValue();
        };
    }

    /** Returns attributes, sorted by key. Those that follow the first {@link #TEXT_LENGTH_MAX} characters are left out. */
    static Map<String, String> attributes(List<KeyValue> all) {
        Map<String, String> kept = new TreeMap<>();
        int length = 0;
        for (int i = 0; i < all.size() && length < TEXT_LENGTH_MAX; i++) {
            String key = name(all.get(i).getKeyBytes().toStringUtf8());
            String value = cut(text(all.get(i).getValue()), TEXT_LENGTH_MAX / 2);
            kept.put(key, value);
            length += key.length() + value.length() + Long.BYTES;
        }
        return kept;
    }

    /** Returns the first of the attributes that is set, or an empty text. The conventions have renamed many. */
    static String first(Map<String, String> attributes, String... keys) {
        for (String key : keys) {
            String value = attributes.getOrDefault(key, "");
            if (!value.isEmpty()) {
                return name(value);
            }
        }
        return "";
    }

    /** Unlike {@link Json#encode}, it does not escape a lone surrogate, which DuckDB would not read. */
    static String json(Object value) {
        try {
            return Json.MAPPER.writeValueAsString(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
