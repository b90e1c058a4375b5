package meridian.sql;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A comparison of a column with constants, which follows from a condition of the query.
 *
 * @param values have the column's type, and are printed by DuckDB
 */
record Comparison(Operator operator, List<String> values) {
    private static final int VALUES_MAX = 100;
    private static final String NUMBERS = "(TINY|SMALL|BIG)INT|INTEGER|DECIMAL[(][0-9,]+[)]";
    private static final String TIMES = "DATE|TIMESTAMP(TZ| WITH TIME ZONE)?";

    /** Other years, and infinity, have different notations in different systems. */
    private static final String ORDINARY_TIME = "\\d{4}-[-+:. \\d]+";

    /** PostgreSQL has no NUL, and the replacement character stands for any bytes that are not UTF-8. */
    private static final String ORDINARY_TEXT = "[^\\x00\\x{FFFD}]+";

    /** Bounds are inclusive, since the query itself removes the rows at an exclusive bound. */
    enum Operator {
        IN,
        AT_LEAST,
        AT_MOST,
        PREFIX
    }

    /** Returns nothing for a condition of another form, or on another column. */
    static List<Comparison> of(DuckDb database, JsonNode condition, Predicate<JsonNode> isColumn, String type) {
        boolean reversed = isColumn.test(condition.path("right"));
        List<JsonNode> operands = reversed ? operands(condition).reversed() : operands(condition);
        if (operands.size() < 2 || operands.size() > VALUES_MAX + 1 || !isColumn.test(operands.getFirst())) {
            return List.of();
        }
        List<String> values = values(database, operands.subList(1, operands.size()), type);
        if (values.size() != operands.size() - 1) {
            return List.of();
        }
        return switch (condition
                .path("function_name")
                .asText(condition.path("type").asText())) {
            case "COMPARE_EQUAL", "COMPARE_IN" -> List.of(new Comparison(Operator.IN, values));
            case "COMPARE_GREATERTHAN", "COMPARE_GREATERTHANOREQUALTO" ->
                List.of(new Comparison(reversed ? Operator.AT_MOST : Operator.AT_LEAST, values));
            case "COMPARE_LESSTHAN", "COMPARE_LESSTHANOREQUALTO" ->
                List.of(new Comparison(reversed ? Operator.AT_LEAST : Operator.AT_MOST, values));
            case "COMPARE_BETWEEN" ->
                List.of(
                        new Comparison(Operator.AT_LEAST, List.of(values.getFirst())),
                        new Comparison(Operator.AT_MOST, List.of(values.getLast())));
            case "starts_with", "^@" -> prefix(values.getFirst(), type);
            case "~~" -> prefix(values.getFirst().split("[%_\\\\]", 2)[0], type);
            default -> List.of();
        };
    }

    private static List<Comparison> prefix(String text, String type) {
        return type.equals("VARCHAR") ? List.of(new Comparison(Operator.PREFIX, List.of(text))) : List.of();
    }

    private static List<JsonNode> operands(JsonNode condition) {
        return switch (condition.path("class").asText()) {
            case "COMPARISON" -> List.of(condition.path("left"), condition.path("right"));
            case "BETWEEN" -> List.of(condition.path("input"), condition.path("lower"), condition.path("upper"));
            case "OPERATOR" -> condition.path("children").valueStream().toList();
            default ->
                condition
                        .path("arguments")
                        .valueStream()
                        .takeWhile(argument -> argument.path("name").asText().isEmpty())
                        .map(argument -> argument.path("expression"))
                        .toList();
        };
    }

    /** Omits each operand that DuckDB might not compare exactly as a value of this type. */
    private static List<String> values(DuckDb database, List<JsonNode> operands, String type) {
        List<String> literals = operands.stream()
                .map(UserQuery::text)
                .filter(text -> text.matches(ORDINARY_TEXT))
                .toList();
        if (type.equals("VARCHAR")) {
            return literals;
        }
        String types = type.matches(NUMBERS) ? NUMBERS : type.matches(TIMES) ? TIMES : "BOOLEAN";
        return operands.stream()
                .flatMap(operand -> {
                    // A string literal takes the type of the other operands, which makes no difference for a date.
                    boolean adapts = literals.size() == operands.size()
                            || UserQuery.text(operand).matches("\\d{4}-\\d\\d-\\d\\d");
                    return value(database, operand, type, adapts ? "VARCHAR" : types);
                })
                .filter(value -> !type.matches(TIMES) || value.matches(ORDINARY_TIME))
                .toList();
    }

    private static Stream<String> value(DuckDb database, JsonNode operand, String type, String operandTypes) {
        return Filter.CLOCKS.containsAll(Filter.names(operand))
                ? Filter.evaluate(
                        database,
                        operand,
                        sql ->
                                "SELECT (%1$s)::%2$s::VARCHAR WHERE (%1$s)::%2$s = (%1$s) AND typeof(%1$s) SIMILAR TO '%3$s'"
                                        .formatted(sql, type, operandTypes))
                : Stream.empty();
    }
}
