package meridian.sql;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedSet;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.analysis.QueryWorkerApi;
import meridian.server.Json;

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
    private static final int CANDIDATES_MAX = 50_000;
    private static final int SPELLINGS_MAX = 8;
    private static final Pattern NAME = Pattern.compile("[^\\p{Cc}\\p{Cs}]{1,128}");
    private static final Pattern TIME =
            Pattern.compile("\\d{4}-\\d\\d-\\d\\d([T ]\\d\\d:\\d\\d:\\d\\d(?:\\.\\d+)?(Z|[+-]\\d\\d(?::\\d\\d)?)?)?");

    /** Each type can hold those before it. */
    private static final List<List<String>> WIDENINGS =
            List.of(List.of("BIGINT", "DOUBLE"), List.of("DATE", "TIMESTAMP", "TIMESTAMPTZ"));

    /** By name in lower case, because the names of columns ignore case. */
    private final Map<String, Field> fields = new LinkedHashMap<>();

    private static final class Field {
        final SequencedSet<String> spellings = new LinkedHashSet<>();
        String type = "";

        /** Each record has the same total, so that one with thousands of fields cannot displace those of others. */
        double weight;
    }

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
        table.scan(file);
        table.fields.keySet().removeAll(columns.keySet());
        return table.fields.isEmpty() ? lines(file, columns) : table.withFields(lines(file, columns));
    }

    private String withFields(String records) {
        fields.values()
                .retainAll(fields.values().stream()
                        .sorted(Comparator.comparingDouble(field -> -field.weight))
                        .limit(FIELDS_MAX)
                        .collect(Collectors.toSet()));
        List<String> pointers = new ArrayList<>();
        StringJoiner columns = new StringJoiner(", ");
        for (Field field : fields.values()) {
            StringJoiner values = new StringJoiner(", ");
            for (String spelling : field.spellings) {
                pointers.add(JsonPointer.empty().appendProperty(spelling).toString());
                values.add("records._fields[" + pointers.size() + "]");
            }
            columns.add("TRY_CAST(coalesce(%s) AS %s) AS %s"
                    .formatted(
                            values,
                            field.type.isEmpty() ? "VARCHAR" : field.type,
                            DuckDb.identifier(field.spellings.getFirst())));
        }
        return "(SELECT %s, * EXCLUDE _fields FROM (SELECT *, json_extract_string(TRY_CAST(_value AS JSON), %s) AS _fields FROM %s) records)"
                .formatted(columns, DuckDb.list(pointers), records);
    }

    static String lines(Path file, Map<String, String> columns) {
        return "read_json(%s, format = 'newline_delimited', hive_partitioning = false, columns = %s)"
                .formatted(DuckDb.literal(file), DuckDb.struct(columns));
    }

    private void scan(Path file) {
        try (JsonParser lines = Json.MAPPER.createParser(file.toFile())) {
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
    }

    private void add(String value) {
        try {
            JsonNode object = value.stripLeading().startsWith("{") ? Json.read(value) : NullNode.instance;
            for (var property : object.propertyStream().limit(FIELDS_MAX).toList()) {
                String name = property.getKey().toLowerCase(Locale.ROOT);
                if (fields.containsKey(name)
                        || (fields.size() < CANDIDATES_MAX && NAME.matcher(name).matches())) {
                    Field field = fields.computeIfAbsent(name, _ -> new Field());
                    field.type = widen(field.type, typeOf(property.getValue()));
                    field.weight += 1.0 / object.size();
                    if (field.spellings.size() < SPELLINGS_MAX) {
                        field.spellings.add(property.getKey());
                    }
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
