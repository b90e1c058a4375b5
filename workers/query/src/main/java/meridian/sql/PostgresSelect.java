package meridian.sql;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;

/**
 * A statement for the rows and columns of a table that a query may need. Its text has only the columns' names as the
 * database reports them; all values are parameters.
 */
record PostgresSelect(String sql, List<String> parameters) {
    private static final String UUID = "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}";

    /**
     * @param table is quoted
     * @param unicode whether the database's encoding has all characters
     */
    static PostgresSelect of(
            DuckDb database, Filter filter, String table, List<JdbcTable.Column> columns, boolean unicode) {
        StringJoiner select = new StringJoiner(", ", "SELECT ", " FROM " + table);
        StringJoiner where = new StringJoiner(" AND ", " WHERE ", "").setEmptyValue("");
        List<String> parameters = new ArrayList<>();
        for (JdbcTable.Column column : columns) {
            String name = DuckDb.identifier(column.name());
            // An unused column keeps its place, so that names are resolved and suggested as with the whole table.
            select.add(filter.uses(column.name()) ? name : "NULL");
            for (Comparison comparison : filter.comparisons(database, column.name(), column.type())) {
                if (isSafe(column, comparison, unicode)) {
                    where.add(condition(name, comparison, column.type().equals("BIGINT") ? "?::int8" : "?"));
                    parameters.addAll(comparison.values());
                }
            }
        }
        return new PostgresSelect(select.toString() + where, parameters);
    }

    /** Returns whether PostgreSQL accepts the values, and keeps every row that DuckDB would keep. */
    private static boolean isSafe(JdbcTable.Column column, Comparison comparison, boolean unicode) {
        boolean equality = comparison.operator() == Comparison.Operator.IN;
        return switch (column.sourceType()) {
            case "int2",
                    "int4",
                    "int8",
                    "smallserial",
                    "serial",
                    "bigserial",
                    "bool",
                    "date",
                    "timestamp",
                    "timestamptz" -> true;
            case "numeric" -> !column.type().equals("DOUBLE");
            // The order depends on the collation, but identical texts are equal in all collations.
            case "text", "varchar" ->
                (equality || comparison.operator() == Comparison.Operator.PREFIX)
                        && (unicode || comparison.values().stream().allMatch(value -> value.matches("\\p{ASCII}*")));
            case "uuid" -> equality && comparison.values().stream().allMatch(value -> value.matches(UUID));
            default -> false;
        };
    }

    private static String condition(String column, Comparison comparison, String parameter) {
        return switch (comparison.operator()) {
            case IN ->
                "%s IN (%s)"
                        .formatted(
                                column,
                                String.join(
                                        ", ",
                                        Collections.nCopies(comparison.values().size(), parameter)));
            case AT_LEAST -> column + " >= " + parameter;
            case AT_MOST -> column + " <= " + parameter;
            case PREFIX -> "starts_with(" + column + " COLLATE \"C\", ?)";
        };
    }
}
