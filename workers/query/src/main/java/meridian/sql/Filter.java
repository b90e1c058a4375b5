package meridian.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.analysis.ResultTable;
import org.jspecify.annotations.Nullable;

/**
 * What a query needs of a source. It only saves fetching data; the query still applies its conditions.
 *
 * @param conditions are met by all rows that affect the result
 * @param columns has at least the names of the used columns, in lower case; null if any column may be used
 */
record Filter(
        String alias, List<JsonNode> conditions, @Nullable Set<String> columns) {
    static final Filter NONE = new Filter("", List.of(), null);

    /** DuckDB reads these as functions only if no column or alias has the name. */
    static final Set<String> CLOCKS = Set.of("current_timestamp", "current_date", "localtimestamp");

    private static final int CONDITIONS_MAX = 100;
    private static final Pattern UPPER_CASE = Pattern.compile("[A-Z]+");

    private static final Set<String> EXPRESSIONS = Set.of(
            "COLUMN_REF", "CONSTANT", "COMPARISON", "BETWEEN", "CONJUNCTION", "OPERATOR", "CAST", "TYPE", "FUNCTION");

    /** Operators, and functions whose results do not differ between rows with the same arguments. */
    private static final Pattern FUNCTIONS = Pattern.compile(
            "\\W+|to_[a-z]+s|date_?(trunc|part|add|diff)|now|today|ago|trunc|year|month|day|str[fp]time|lower|upper|starts_with");

    /** Passes on each table in the {@code FROM} of this {@code SELECT}, with its filter. */
    static void find(JsonNode query, BiConsumer<JsonNode, Filter> found) {
        JsonNode from = query.path("from_table");
        // A natural join uses columns that the query does not name.
        if (query.hasNonNull("sample") || from.findValuesAsText("ref_type").contains("NATURAL")) {
            return;
        }
        Set<String> ambiguous = texts(from.findValues("using_columns"));
        if (from.has("join_type")
                || query.findValuesAsText("alias").stream().map(Filter::fold).anyMatch(CLOCKS::contains)) {
            ambiguous.addAll(CLOCKS);
        }
        List<JsonNode> conditions = conjuncts(query.path("where_clause"))
                .filter(each -> isDeterministic(each) && Collections.disjoint(unqualifiedNames(each), ambiguous))
                .limit(CONDITIONS_MAX)
                .toList();
        descend(query, from, conditions, found);
    }

    private static void descend(
            JsonNode query, JsonNode from, List<JsonNode> conditions, BiConsumer<JsonNode, Filter> found) {
        if (from.hasNonNull("sample") || !from.path("column_name_alias").isEmpty()) {
            return;
        }
        String alias = fold(from.path("alias").asText());
        if (from.path("type").asText().equals("BASE_TABLE")) {
            String name = alias.isEmpty() ? fold(from.path("table_name").asText()) : alias;
            List<JsonNode> own = conditions.stream()
                    .filter(each -> !unqualifiedNames(each).contains(name))
                    .toList();
            Set<String> used = usedColumns(query, name);
            found.accept(from, own.isEmpty() && used == null ? NONE : new Filter(name, own, used));
        } else if (alias.isEmpty() && from.path("ref_type").asText().matches("REGULAR|CROSS")) {
            // On the other sides of joins, removing a row can add one to the result.
            String join = from.path("join_type").asText();
            descend(query, from.path("left"), join.matches("INNER|LEFT|SEMI|ANTI") ? conditions : List.of(), found);
            descend(query, from.path("right"), join.matches("INNER|RIGHT") ? conditions : List.of(), found);
        }
    }

    private static boolean isDeterministic(JsonNode condition) {
        return condition.isObject()
                && EXPRESSIONS.containsAll(condition.findValuesAsText("class"))
                && condition.findParents("function_name").stream()
                        .allMatch(call -> FUNCTIONS
                                        .matcher(call.path("function_name").asText())
                                        .matches()
                                && call.at("/qualified_name/path").size() == 1);
    }

    private static @Nullable Set<String> usedColumns(JsonNode query, String table) {
        // In a call such as name.lower(), the first argument is part of the function's name.
        Set<String> used = texts(query.findParents("function_name").stream()
                .map(call -> call.at("/qualified_name/path"))
                .toList());
        boolean wholeRow = used.contains(table)
                || query.findValues("column_names").stream()
                        .anyMatch(path ->
                                fold(path.path(path.size() - 1).asText()).equals(table))
                || !Collections.disjoint(query.findValuesAsText("class"), Set.of("STAR", "POSITIONAL_REFERENCE"));
        used.addAll(names(query));
        used.addAll(texts(query.findValues("using_columns")));
        return wholeRow ? null : used;
    }

    /** Returns all parts of the references to columns. */
    static Set<String> names(JsonNode tree) {
        return texts(tree.findValues("column_names"));
    }

    private static Set<String> unqualifiedNames(JsonNode tree) {
        return texts(tree.findValues("column_names").stream()
                .filter(path -> path.size() == 1)
                .toList());
    }

    private static Set<String> texts(List<JsonNode> arrays) {
        return arrays.stream()
                .flatMap(JsonNode::valueStream)
                .map(name -> fold(name.asText()))
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** DuckDB ignores the case only of the letters A to Z. */
    private static String fold(String name) {
        return UPPER_CASE.matcher(name).replaceAll(letters -> letters.group().toLowerCase(Locale.ROOT));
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
                                                DuckDb.identifier(alias),
                                                sql)))
                .collect(Collectors.toSet());
    }

    boolean uses(String column) {
        return columns == null || columns.contains(fold(column));
    }

    /** Returns whether one of the {@link #CLOCKS} in the conditions may be a column of the table. */
    boolean isShadowed(DuckDb database, String table) {
        return conditions.stream().anyMatch(each -> !Collections.disjoint(names(each), CLOCKS))
                && database.columns(table).stream().anyMatch(column -> CLOCKS.contains(fold(column.name())));
    }

    /** The source must have this column, or its name could refer to something else. */
    List<Comparison> comparisons(DuckDb database, String column, String type) {
        Set<List<String>> paths = Set.of(List.of(fold(column)), List.of(alias, fold(column)));
        Predicate<JsonNode> isColumn = operand -> paths.contains(operand.path("column_names")
                .valueStream()
                .map(name -> fold(name.asText()))
                .toList());
        return conditions.stream()
                .flatMap(each -> Comparison.of(database, each, isColumn, type).stream())
                .toList();
    }

    static Stream<String> evaluate(DuckDb database, JsonNode expression, UnaryOperator<String> query) {
        database.fixCurrentTime();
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
