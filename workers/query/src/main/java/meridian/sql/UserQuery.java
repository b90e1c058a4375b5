package meridian.sql;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import meridian.base.Bytes;
import meridian.model.Scorer;
import meridian.server.Json;

/**
 * A user's SQL, checked by walking the tree of DuckDB's own parser. DuckDB's settings still allow writing to the permitted
 * folders, also from within a {@code WITH}, so only known kinds of nodes pass.
 */
final class UserQuery {
    private static final Set<String> READERS = Set.of("read_csv", "read_json", "read_parquet");
    private static final Set<String> GENERATORS =
            Set.of("range", "generate_series", "unnest", "json_each", "json_tree");

    /** The allowed types of syntax nodes other than expressions, which have a {@code class}. */
    private static final Set<String> NODE_TYPES = Set.of(
            "SELECT_NODE",
            "SET_OPERATION_NODE",
            "RECURSIVE_CTE_NODE",
            "BASE_TABLE",
            "TABLE_FUNCTION",
            "SHOW_REF",
            "SUBQUERY",
            "JOIN",
            "EXPRESSION_LIST",
            "PIVOT",
            "EMPTY",
            "ORDER_MODIFIER",
            "LIMIT_MODIFIER",
            "LIMIT_PERCENT_MODIFIER",
            "DISTINCT_MODIFIER",
            "ORDER_DEFAULT",
            "ASCENDING",
            "DESCENDING");

    /** These plan SQL of their own, show the instance's settings and catalog, or take raw internal state. */
    private static final Pattern FORBIDDEN_FUNCTIONS = Pattern.compile(
            "_.*|pg_.*|json_(de)?serialize_.*|current_(setting|query)|getvariable|write_log|get_block_size|index_key|to_aggregate_state|combine.*|finalize");

    /** DuckDB reads these as functions if no column has the name. */
    private static final Set<String> SESSION_VALUES =
            Set.of("user", "current_user", "session_user", "current_role", "current_schema", "current_catalog");

    final String sql;

    /** These names in the query would get a value, instead of an error, if their column were missing. */
    final Set<String> sessionValues = new HashSet<>(SESSION_VALUES);

    final List<TableUse> tables = new ArrayList<>();
    final List<ModelUse> models = new ArrayList<>();

    /** The first arguments of {@link #READERS}. */
    final List<JsonNode> fileArguments = new ArrayList<>();

    private final IdentityHashMap<JsonNode, Filter> filters = new IdentityHashMap<>();

    record TableUse(String name, JsonNode at, Filter filter) {}

    record ModelUse(String name, JsonNode at, int values) {}

    UserQuery(DuckDb database, String sql) {
        this.sql = sql;
        JsonNode parsed = parse(database, sql);
        if (parsed.path("error_type").asText().equals("parser")) {
            throw new SqlError(
                    "Parser error: " + parsed.path("error_message").asText(),
                    parsed.path("position").asInt(-1));
        }
        if (parsed.path("statements").size() != 1) {
            throw new SqlError(
                    "Only one SELECT, DESCRIBE or SUMMARIZE statement is allowed; a PIVOT needs its IN list.", -1);
        }
        visit(parsed.path("statements").path(0).path("node"), Set.of());
        sessionValues.retainAll(Filter.names(parsed));
        // All uses of a source share one copy.
        List<String> names = tables.stream().map(TableUse::name).toList();
        tables.replaceAll(use ->
                Collections.frequency(names, use.name()) == 1 ? use : new TableUse(use.name(), use.at(), Filter.NONE));
    }

    static JsonNode parse(DuckDb database, String sql) {
        if (sql.indexOf('\0') >= 0) {
            throw new SqlError("The query contains a NUL character.", -1);
        }
        try {
            return Json.read(database.texts("SELECT json_serialize_sql(" + DuckDb.literal(sql) + ")")
                    .getFirst());
        } catch (JsonProcessingException _) {
            throw new SqlError("The query is nested too deeply.", -1);
        }
    }

    /** @param outer the names of the visible common table expressions */
    private void visit(JsonNode node, Set<String> outer) {
        Set<String> visible = outer;
        for (JsonNode cte : node.path("cte_map").path("map")) {
            visit(cte.path("value"), visible);
            visible = with(visible, cte.path("key"));
        }
        if (node.has("class")) {
            checkExpression(node);
        } else if (node.path("type").isTextual()) {
            checkNode(node, visible);
        }
        for (var field : node.properties()) {
            if (!field.getKey().equals("cte_map")) {
                visit(
                        field.getValue(),
                        node.has("cte_name") && field.getKey().equals("right")
                                ? with(visible, node.path("cte_name"))
                                : visible);
            }
        }
        for (int i = 0; node.isArray() && i < node.size(); i++) {
            visit(node.path(i), visible);
        }
    }

    private static Set<String> with(Set<String> names, JsonNode name) {
        // Wherever DuckDB's scopes might differ from ours, it would take another name for that of a file.
        if (!name.asText().matches("[\\w ]+")) {
            throw new SqlError("A name in WITH can have only the letters A to Z, digits, underscores and spaces.", -1);
        }
        Set<String> more = new HashSet<>(names);
        more.add(lowerCase(name));
        return more;
    }

    private void checkNode(JsonNode node, Set<String> ctes) {
        String type = node.path("type").asText();
        if (!NODE_TYPES.contains(type)) {
            throw new SqlError(type.replace("_QUERY_NODE", "") + " is not allowed in a query.", node);
        } else if (type.equals("SHOW_REF") && !node.path("query").isObject()) {
            throw new SqlError("SHOW is not allowed; `meridian query sources` lists the sources.", node);
        } else if (type.equals("SELECT_NODE")) {
            Filter.find(node, filters::put);
        } else if (type.equals("TABLE_FUNCTION")) {
            checkTableFunction(node);
        } else if (type.equals("BASE_TABLE")) {
            JsonNode path = node.path("qualified_name").path("path");
            if (path.size() != 1) {
                throw new SqlError(
                        "Schemas are not allowed. A source is a view, or a URL in quotes, such as 'topic://orders'.",
                        node);
            }
            if (!ctes.contains(lowerCase(path.path(0)))) {
                String name = path.path(0).asText();
                tables.add(new TableUse(
                        name.contains("://") ? name : lowerCase(path.path(0)),
                        node,
                        filters.getOrDefault(node, Filter.NONE)));
            }
        }
    }

    private void checkTableFunction(JsonNode node) {
        String name = lowerCase(node.path("function").path("function_name"));
        if (READERS.contains(name)) {
            JsonNode first = node.path("function").path("arguments").path(0);
            if (!first.path("name").asText().isEmpty()
                    || !text(first.path("expression")).startsWith("s3://")) {
                throw new SqlError(
                        "Only a literal such as 's3://lake/orders/*.csv' is allowed as the first argument of " + name
                                + ".",
                        node);
            }
            fileArguments.add(first.path("expression"));
        } else if (!GENERATORS.contains(name)) {
            throw new SqlError("The table function " + name + " is not allowed.", node);
        }
    }

    private void checkExpression(JsonNode node) {
        String name = lowerCase(node.path("function_name"));
        if (FORBIDDEN_FUNCTIONS.matcher(name).matches()
                || node.path("export_state").asBoolean()) {
            throw new SqlError("The function " + name + " is not allowed.", node);
        }
        for (Scorer.Function function : Scorer.Function.values()) {
            if (function.sqlName().equals(name)) {
                String model = text(node.path("arguments").path(0).path("expression"));
                if (model.isEmpty() || node.path("qualified_name").path("path").size() != 1) {
                    throw new SqlError(function.usage(), node);
                }
                models.add(new ModelUse(model, node, node.path("arguments").size() - 1));
            }
        }
    }

    /** Returns the text of a string literal, and an empty string for any other expression. */
    static String text(JsonNode expression) {
        return expression.path("literal").path("kind").asText().equals("STRING")
                ? expression.path("literal").path("text").asText()
                : "";
    }

    private static String lowerCase(JsonNode name) {
        return name.asText().toLowerCase(Locale.ROOT);
    }

    /** Replaces each file argument by an expression that is no longer, so that the positions of errors stay the same. */
    String withFileArguments(Function<JsonNode, String> replacement) {
        byte[] bytes = Bytes.utf8(sql).array();
        for (JsonNode argument : fileArguments) {
            byte[] expected = Bytes.utf8(DuckDb.literal(text(argument))).array();
            int start = argument.path("query_location").asInt();
            if (start < 0
                    || argument.path("query_location_length").asInt() != expected.length
                    || !Arrays.equals(Arrays.copyOfRange(bytes, start, start + expected.length), expected)) {
                throw new SqlError("Only plain single quotes are allowed around a URL.", argument);
            }
            System.arraycopy(
                    Bytes.utf8(replacement.apply(argument) + " ".repeat(expected.length))
                            .array(),
                    0,
                    bytes,
                    start,
                    expected.length);
        }
        return Bytes.wrap(bytes).toUtf8();
    }
}
