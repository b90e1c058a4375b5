package meridian.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.analysis.ResultTable;
import meridian.server.Json;

/** Conditions that all rows of a source must meet. They only save fetching data; the query still applies them. */
record Filter(String alias, List<JsonNode> conditions) {
    static final Filter NONE = new Filter("", List.of());

    private static final Set<String> EXPRESSIONS = Set.of(
            "COLUMN_REF", "CONSTANT", "COMPARISON", "BETWEEN", "CONJUNCTION", "OPERATOR", "CAST", "TYPE", "FUNCTION");

    /** Operators, and functions whose results do not differ between rows with the same arguments. */
    private static final Pattern FUNCTIONS = Pattern.compile(
            "\\W+|to_[a-z]+s|date_?(trunc|part|add|diff)|now|today|ago|trunc|year|month|day|str[fp]time|lower|upper|starts_with");

    /** The {@code WHERE} of a query that reads only this table. */
    static Filter of(JsonNode query, JsonNode table) {
        if (!query.has("from_table")
                || query.hasNonNull("sample")
                || table.hasNonNull("sample")
                || !table.path("column_name_alias").isEmpty()) {
            return NONE;
        }
        return new Filter(
                table.path("alias").asText(),
                conjuncts(query.path("where_clause"))
                        .filter(each -> each.isObject()
                                && EXPRESSIONS.containsAll(each.findValuesAsText("class"))
                                && each.findValuesAsText("function_name").stream()
                                        .allMatch(FUNCTIONS.asMatchPredicate()))
                        .toList());
    }

    private static Stream<JsonNode> conjuncts(JsonNode condition) {
        return condition.path("type").asText().equals("CONJUNCTION_AND")
                ? condition.path("children").valueStream().flatMap(Filter::conjuncts)
                : Stream.of(condition);
    }

    /** Those values of a column that a condition excludes. */
    Set<String> excluded(DuckDb database, ResultTable.Column column, Collection<String> values) {
        return conditions.stream()
                .flatMap(condition -> evaluate(
                        database,
                        condition,
                        sql ->
                                "SELECT \"$text\" FROM (SELECT v AS \"$text\", v::%s AS %s FROM unnest(%s) u(v)) %s WHERE NOT (%s)"
                                        .formatted(
                                                column.type(),
                                                DuckDb.identifier(column.name()),
                                                DuckDb.list(values),
                                                DuckDb.identifier(alias.isEmpty() ? "$source" : alias),
                                                sql)))
                .collect(Collectors.toSet());
    }

    /** The lower bound of a timestamp in Unix milliseconds, or 0. */
    long lowerBound(DuckDb database, String column) {
        List<JsonNode> names = List.of(Json.tree(List.of(column)), Json.tree(List.of(alias, column)));
        return conditions.stream()
                .filter(each -> each.path("type").asText().startsWith("COMPARE_GREATERTHAN")
                        && names.contains(each.path("left").path("column_names")))
                .flatMap(each -> evaluate(
                        database, each.path("right"), sql -> "SELECT coalesce(epoch_ms((" + sql + ")::TIMESTAMP), 0)"))
                .mapToLong(Long::parseLong)
                .max()
                .orElse(0);
    }

    private static Stream<String> evaluate(DuckDb database, JsonNode expression, UnaryOperator<String> query) {
        JsonNode select = UserQuery.parse(database, "SELECT 1");
        ((ArrayNode) select.at("/statements/0/node/select_list")).set(0, expression);
        try {
            String sql = query.apply(database.texts("SELECT json_deserialize_sql(" + DuckDb.literal(select) + ")")
                    .getFirst()
                    .substring("SELECT ".length()));
            // It is checked again, in case DuckDB prints an expression differently from how it has read it.
            UserQuery checked = new UserQuery(database, sql);
            return checked.tables.isEmpty() && checked.fileArguments.isEmpty()
                    ? database.texts(sql).stream()
                    : Stream.empty();
        } catch (SqlError _) {
            // It needs other columns.
            return Stream.empty();
        }
    }
}
