package meridian.sql;

import java.util.ArrayList;
import java.util.List;
import meridian.analysis.ColumnProfile;
import meridian.analysis.QueryWorkerApi;
import meridian.analysis.ResultTable;

/** Computes a {@link ColumnProfile} for each column of a table. */
record Profiler(DuckDb database, TaskContext context) {
    private static final int BINS = 10;
    private static final int LABEL_LENGTH_MAX = 40;

    List<ColumnProfile> profile(String table) {
        database.execute("CREATE TABLE _profiled AS FROM " + table);
        List<ResultTable.Column> columns = database.columns("_profiled");
        List<ColumnProfile> profiles = new ArrayList<>();
        for (ResultTable.Column column : columns) {
            context.report(
                    new QueryWorkerApi.Stage("profiling " + column.name(), 100 * profiles.size() / columns.size()));
            profiles.add(profileColumn(column));
        }
        return profiles;
    }

    private ColumnProfile profileColumn(ResultTable.Column column) {
        String values = "(SELECT " + DuckDb.identifier(column.name()) + " AS v FROM _profiled)";
        boolean ordered = column.isNumeric() || column.isTemporal();
        // Decimals and 128-bit integers become doubles, and times seconds.
        String numbers = "WITH numbers AS (FROM (SELECT %s AS x FROM %s) WHERE isfinite(x))"
                .formatted(column.isTemporal() ? "epoch(v)" : "v::DOUBLE", values);
        List<ColumnProfile.Bin> histogram = database.rows(
                ordered
                        ? bins(numbers, column)
                        : "SELECT left(v::VARCHAR, %d), count(*) FROM %s WHERE v IS NOT NULL GROUP BY v ORDER BY 2 DESC, 1 LIMIT %d"
                                .formatted(LABEL_LENGTH_MAX, values, BINS),
                row -> new ColumnProfile.Bin(row.getString(1), row.getLong(2)));
        long outliers = !ordered
                ? 0
                : database.rows(numbers + """
                SELECT count(*) FROM numbers, (SELECT quantile_cont(x, [0.25, 0.75]) AS q FROM numbers)
                WHERE x NOT BETWEEN q[1] - 1.5 * (q[2] - q[1]) AND q[2] + 1.5 * (q[2] - q[1])""", row -> row.getLong(1)).getFirst();
        return database.rows(
                        "SELECT count(*), count(*) - count(v), count(DISTINCT v), left(concat(min(v)::VARCHAR), %d), left(concat(max(v)::VARCHAR), %<d) FROM %s"
                                .formatted(LABEL_LENGTH_MAX, values),
                        row -> new ColumnProfile(
                                column.name(),
                                column.type(),
                                row.getLong(1),
                                row.getLong(2),
                                row.getLong(3),
                                row.getString(4),
                                row.getString(5),
                                ordered,
                                histogram,
                                outliers))
                .getFirst();
    }

    /** The bins of integers have a whole width, so that each can hold the same number of values. */
    private static String bins(String numbers, ResultTable.Column column) {
        return numbers
                + """
                , scale AS (SELECT min(x) AS low, %s AS width FROM numbers),
                counts AS (SELECT if(width > 0, least(floor((x - low) / width), %d), 0) AS bin, count(*) AS n FROM numbers, scale GROUP BY 1)
                SELECT %s, coalesce(n, 0) FROM scale, range(%2$d + 1) LEFT JOIN counts ON bin = range
                WHERE range <= (SELECT max(bin) FROM counts) ORDER BY range""".formatted(
                                (column.isInteger() ? "ceil((max(x) - min(x) + 1) / %d)" : "(max(x) - min(x)) / %d")
                                        .formatted(BINS),
                                BINS - 1,
                                (column.isTemporal()
                                                ? "to_timestamp(floor(%s))::TIMESTAMP::VARCHAR"
                                                : column.isInteger() ? "printf('%%.0f', %s)" : "printf('%%.6g', %s)")
                                        .formatted("low + range * width"));
    }
}
