package meridian.sql;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.analysis.QueryWorkerApi;

/**
 * Messages or keys as a table. The fields of values that are JSON objects become columns. DuckDB's own detection would fail
 * the query for one invalid value.
 */
final class RecordTable {
    static final List<String> MESSAGE = List.of(
            "_key VARCHAR",
            "_value VARCHAR",
            "_timestamp TIMESTAMP",
            "_partition INTEGER",
            "_offset BIGINT",
            "_headers MAP(VARCHAR, VARCHAR)");
    static final List<String> KEY = List.of("_key VARCHAR", "_value VARCHAR", "_revision BIGINT");

    private static final int FIELDS_MAX = 500;
    private static final Pattern NAME = Pattern.compile("[^\\p{Cc}\\p{Cs}]{1,128}");
    private static final Pattern TIME =
            Pattern.compile("\\d{4}-\\d\\d-\\d\\d([T ]\\d\\d:\\d\\d:\\d\\d(?:\\.\\d+)?(Z|[+-]\\d\\d(?::\\d\\d)?)?)?");

    /** Each type can hold those before it. */
    private static final List<List<String>> WIDENINGS =
            List.of(List.of("BIGINT", "DOUBLE"), List.of("DATE", "TIMESTAMP", "TIMESTAMPTZ"));

    private final Map<String, String> fields = new LinkedHashMap<>();
    private final Set<String> taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

    private RecordTable() {}

    static String of(Session session, QueryWorkerApi.Export export, List<String> metadata) {
        session.context.report(new QueryWorkerApi.Stage("reading records", 0));
        Path file = session.link(
                session.context.call(QueryWorkerApi.EXPORT, export),
                "data",
                export.source().name());
        Map<String, String> columns = new LinkedHashMap<>();
        metadata.forEach(column -> columns.put(column.split(" ", 2)[0], column.split(" ", 2)[1]));
        RecordTable table = new RecordTable();
        table.taken.addAll(columns.keySet());
        table.scan(file);
        return table.fields.isEmpty()
                ? lines(file, columns)
                : "(SELECT unnest(json_transform(TRY_CAST(_value AS JSON), %s)), * FROM %s)"
                        .formatted(DuckDb.literal(DuckDb.JSON.valueToTree(table.fields)), lines(file, columns));
    }

    static String lines(Path file, Map<String, String> columns) {
        return "read_json(%s, format = 'newline_delimited', hive_partitioning = false, columns = %s)"
                .formatted(DuckDb.literal(file), DuckDb.struct(columns));
    }

    private void scan(Path file) {
        try (JsonParser lines = DuckDb.JSON.createParser(file.toFile())) {
            for (JsonToken token = lines.nextToken(); token != null; token = lines.nextToken()) {
                if (token == JsonToken.VALUE_STRING
                        && lines.getParsingContext().getNestingDepth() == 1
                        && lines.currentName().equals("_value")) {
                    add(lines.getText());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        fields.replaceAll((_, type) -> type.isEmpty() ? "VARCHAR" : type);
    }

    private void add(String value) {
        try {
            for (var field : (value.stripLeading().startsWith("{") ? DuckDb.JSON.readTree(value) : NullNode.instance)
                    .properties()) {
                String name = field.getKey();
                if (fields.containsKey(name)
                        || (fields.size() < FIELDS_MAX && NAME.matcher(name).matches() && taken.add(name))) {
                    fields.merge(name, typeOf(field.getValue()), RecordTable::widen);
                }
            }
        } catch (JsonProcessingException _) {
            // Its fields are null.
        }
    }

    /** Empty for null. */
    private static String typeOf(JsonNode value) {
        return switch (value.getNodeType()) {
            case BOOLEAN -> "BOOLEAN";
            case NUMBER -> value.isInt() || value.isLong() ? "BIGINT" : "DOUBLE";
            case STRING -> {
                Matcher time = TIME.matcher(value.asText());
                yield !time.matches()
                        ? "VARCHAR"
                        : time.group(1) == null ? "DATE" : time.group(2) == null ? "TIMESTAMP" : "TIMESTAMPTZ";
            }
            case ARRAY, OBJECT, POJO, BINARY -> "JSON";
            case NULL, MISSING -> "";
        };
    }

    private static String widen(String one, String other) {
        if (one.isEmpty() || other.isEmpty() || one.equals(other)) {
            return one.isEmpty() ? other : one;
        }
        return WIDENINGS.stream()
                .filter(types -> types.contains(one) && types.contains(other))
                .map(types -> types.get(Math.max(types.indexOf(one), types.indexOf(other))))
                .findFirst()
                .orElse("VARCHAR");
    }
}
