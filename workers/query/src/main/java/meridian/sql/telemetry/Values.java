package meridian.sql.telemetry;

import com.google.protobuf.ByteString;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.KeyValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.server.Json;

/** Turns OTLP's values into texts of limited length. */
final class Values {
    static final int NAME_LENGTH_MAX = 256;
    static final int TEXT_LENGTH_MAX = 32 << 10;

    /** JSON writes a control character as six characters. */
    private static final int ESCAPE_LENGTH_MAX = 6;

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

    /** Returns a value as text, and an array or a map as JSON. The work is limited by the result's length. */
    static String text(AnyValue value) {
        if (value.hasArrayValue() || value.hasKvlistValue()) {
            StringBuilder json = new StringBuilder();
            appendJson(value, json);
            return cut(json.toString(), TEXT_LENGTH_MAX);
        }
        return cut(scalar(value).toString(), TEXT_LENGTH_MAX);
    }

    private static Object scalar(AnyValue value) {
        return switch (value.getValueCase()) {
            case BOOL_VALUE -> Boolean.valueOf(value.getBoolValue());
            case INT_VALUE -> Long.valueOf(value.getIntValue());
            case DOUBLE_VALUE -> Double.valueOf(value.getDoubleValue());
            case BYTES_VALUE -> {
                ByteString bytes = value.getBytesValue();
                yield Base64.getEncoder()
                        .encodeToString(bytes.substring(0, Math.min(bytes.size(), TEXT_LENGTH_MAX))
                                .toByteArray());
            }
            default -> value.getStringValue();
        };
    }

    /** Stops once the JSON is longer than {@link #TEXT_LENGTH_MAX}. What follows that length is not valid. */
    private static void appendJson(AnyValue value, StringBuilder json) {
        if (value.hasArrayValue()) {
            List<AnyValue> elements = value.getArrayValue().getValuesList();
            json.append('[');
            for (int i = 0; i < elements.size() && json.length() <= TEXT_LENGTH_MAX; i++) {
                json.append(i == 0 ? "" : ",");
                appendJson(elements.get(i), json);
            }
            json.append(']');
        } else if (value.hasKvlistValue()) {
            List<KeyValue> entries = value.getKvlistValue().getValuesList();
            json.append('{');
            for (int i = 0; i < entries.size() && json.length() <= TEXT_LENGTH_MAX; i++) {
                json.append(i == 0 ? "" : ",");
                appendString(entries.get(i).getKey(), json);
                json.append(':');
                appendJson(entries.get(i).getValue(), json);
            }
            json.append('}');
        } else {
            Object scalar = scalar(value);
            if (scalar instanceof String text) {
                appendString(text, json);
            } else {
                json.append(json(scalar));
            }
        }
    }

    private static void appendString(String text, StringBuilder json) {
        json.append(json(cutForJson(text, TEXT_LENGTH_MAX + ESCAPE_LENGTH_MAX - json.length())));
    }

    /** Cuts a text so that it has about this length once it is escaped for JSON. */
    private static String cutForJson(String text, int length) {
        int escaped = 0;
        for (int i = 0; i < text.length(); i++) {
            escaped += escapedLength(text.charAt(i));
            if (escaped > length) {
                return cut(text, i);
            }
        }
        return text;
    }

    private static int escapedLength(int character) {
        return switch (character) {
            case '"', '\\', '\n', '\r', '\t', '\b', '\f' -> 2;
            default -> character < ' ' ? ESCAPE_LENGTH_MAX : 1;
        };
    }

    private static int escapedLength(String text) {
        int length = 0;
        for (int i = 0; i < text.length(); i++) {
            length += escapedLength(text.charAt(i));
        }
        return length;
    }

    /**
     * Returns attributes, sorted by key. Those that follow the first {@link #TEXT_LENGTH_MAX} characters of their JSON
     * are left out.
     */
    static Map<String, String> attributes(List<KeyValue> all) {
        Map<String, String> kept = new TreeMap<>();
        int length = 0;
        for (int i = 0; i < all.size() && length < TEXT_LENGTH_MAX; i++) {
            String key = name(all.get(i).getKeyBytes().toStringUtf8());
            String value = cutForJson(text(all.get(i).getValue()), TEXT_LENGTH_MAX / 2);
            kept.put(key, value);
            length += escapedLength(key) + escapedLength(value) + Long.BYTES;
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
