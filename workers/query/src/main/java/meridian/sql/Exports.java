package meridian.sql;

import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.ToLongFunction;
import meridian.analysis.QueryWorkerApi.Bounds;
import meridian.analysis.QueryWorkerApi.Export;
import meridian.analysis.QueryWorkerApi.Reference;
import meridian.base.Bytes;
import meridian.base.KeyRange;

/** Derives from a filter what to request from the node. */
record Exports(DuckDb database, Reference source, Filter filter) {
    /** An upper bound of the timestamp is not used, because any later message can have an earlier timestamp. */
    Export messages() {
        return new Export(
                source,
                sinceMillis("_timestamp"),
                bounds("_partition", "INTEGER", Long::parseLong),
                bounds("_offset", "BIGINT", Long::parseLong),
                KeyRange.ALL);
    }

    Export telemetry() {
        return new Export(source, sinceMillis("timestamp"), Bounds.ALL, Bounds.ALL, KeyRange.ALL);
    }

    Export keys() {
        // The other keys often have other fields, which a star includes.
        if (filter.columns() == null) {
            return Export.all(source);
        }
        KeyRange range = KeyRange.ALL;
        for (Comparison comparison : filter.comparisons(database, "_key", "VARCHAR")) {
            List<Bytes> keys = comparison.values().stream().map(Bytes::utf8).toList();
            range = range.intersect(
                    switch (comparison.operator()) {
                        case IN ->
                            new KeyRange(
                                    Collections.min(keys), Collections.max(keys).successor());
                        case PREFIX -> KeyRange.prefix(keys.getFirst());
                        // A key that is not UTF-8 has another place in the order once it is decoded.
                        case AT_LEAST, AT_MOST -> KeyRange.ALL;
                    });
        }
        return new Export(source, 0, Bounds.ALL, Bounds.ALL, range);
    }

    private long sinceMillis(String column) {
        return bounds(column, "TIMESTAMP", Exports::millis).min();
    }

    private static long millis(String timestamp) {
        return LocalDateTime.parse(timestamp.replace(' ', 'T'))
                .toInstant(ZoneOffset.UTC)
                .toEpochMilli();
    }

    private Bounds bounds(String column, String type, ToLongFunction<String> parser) {
        long min = Bounds.ALL.min();
        long max = Bounds.ALL.max();
        for (Comparison comparison : filter.comparisons(database, column, type)) {
            LongSummaryStatistics values =
                    comparison.values().stream().mapToLong(parser).summaryStatistics();
            min = comparison.operator() == Comparison.Operator.AT_MOST ? min : Math.max(min, values.getMin());
            max = comparison.operator() == Comparison.Operator.AT_LEAST ? max : Math.min(max, values.getMax());
        }
        return new Bounds(min, max);
    }
}
