package meridian.sql.telemetry;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import meridian.server.config.Kind;
import meridian.sql.DuckDb;
import meridian.telemetry.api.Results;
import meridian.telemetry.api.Searches;
import meridian.telemetry.api.TelemetryWorkerApi.Scan;
import meridian.telemetry.api.TimeRange;

/** Computes the rates, errors and latencies of services, and the calls between them. */
final class RequestQueries {
    /** This step stands for the whole range. */
    private static final long TOTAL = -1;

    private RequestQueries() {}

    /** The gateway's counts stand in for a service in the minutes in which that has sent no spans itself. */
    static Results.Requests requests(DuckDb database, Scan scan) {
        Searches.RequestSearch search = scan.as(Searches.RequestSearch.class);
        String group = search.by() == null || search.by() == Searches.Grouping.SERVICE
                ? "service_name"
                : Kind.written(search.by());
        Selection ofService =
                new Selection(scan).and("service_name = ?", search.service()).and("region = ?", search.region());
        String sql = """
                WITH sources AS (SELECT timestamp, service_name, bool_and(at_gateway) AS at_gateway %s GROUP BY ALL),
                counted AS (
                  SELECT %s AS name, (epoch_ms(timestamp) - %d) // %d AS step, bucket, sum(requests) AS requests, sum(errors) AS errors
                  FROM (%s) JOIN sources USING (timestamp, service_name, at_gateway) GROUP BY ALL),
                busiest AS (SELECT name, sum(requests) AS total FROM counted GROUP BY name ORDER BY total DESC, name LIMIT %d),
                ranked AS (
                  SELECT *, sum(requests) OVER (PARTITION BY name, step ORDER BY bucket) / sum(requests) OVER (PARTITION BY name, step) AS share
                  FROM (FROM counted UNION ALL SELECT name, %d, bucket, sum(requests), sum(errors) FROM counted GROUP BY name, bucket)
                  JOIN busiest USING (name))
                SELECT name, step, sum(requests)::BIGINT, sum(errors)::BIGINT,
                  min(bucket) FILTER (share >= 0.5), min(bucket) FILTER (share >= 0.95), min(bucket) FILTER (share >= 0.99)
                FROM ranked GROUP BY total, name, step ORDER BY total DESC, name, step""".formatted(
                        ofService.toString(),
                        group,
                        scan.range().from(),
                        scan.stepMillis(),
                        ofService.and("operation = ?", search.operation()),
                        scan.limit(),
                        TOTAL);
        List<Results.RequestGroup> groups = new ArrayList<>();
        database.forEach(sql, row -> {
            if (row.getLong(2) == TOTAL) {
                groups.add(new Results.RequestGroup(row.getString(1), stats(row, scan.range()), new ArrayList<>()));
            } else {
                long start = scan.range().from() + row.getLong(2) * scan.stepMillis();
                groups.getLast()
                        .steps()
                        .add(stats(
                                row,
                                new TimeRange(
                                        start,
                                        Math.min(
                                                start + scan.stepMillis(),
                                                scan.range().to()))));
            }
        });
        return new Results.Requests(scan.range(), scan.stepMillis(), groups);
    }

    private static Results.RequestStats stats(ResultSet row, TimeRange range) throws SQLException {
        return new Results.RequestStats(
                range.from(),
                row.getLong(3),
                row.getLong(4),
                row.getLong(3) * 1000.0 / range.millis(),
                millisOf(row.getInt(5)),
                millisOf(row.getInt(6)),
                millisOf(row.getInt(7)));
    }

    private static double millisOf(int bucket) {
        return Math.pow(2, (bucket + 0.5) / Schema.BUCKETS_PER_DOUBLING) / 1e6;
    }

    /**
     * A call goes to the service whose server span is its child. Without such a child it goes to the peer that its attributes name,
     * unless the gateway has responded in place of a service that sends spans.
     */
    static Results.CallMap calls(DuckDb database, Scan scan) {
        String sql = """
                WITH spans AS (
                  SELECT hash(trace_id, span_id) AS id, hash(trace_id, parent_span_id) AS parent, service_name, region, span_kind, peer_kind, peer_name,
                    weight, status_code, duration %s),
                callees AS (SELECT parent AS id, any_value(['service', service_name, region]) AS callee FROM spans WHERE span_kind = 'Server' GROUP BY ALL),
                pairs AS (
                  SELECT *, ['service', service_name, region] AS own, coalesce(callee, [peer_kind, peer_name, '']) AS other,
                    if(span_kind = 'Consumer' AND callee IS NULL, other || own, own || other) AS pair
                  FROM spans LEFT JOIN callees USING (id)
                  WHERE callee IS NOT NULL OR peer_kind <> 'service' OR status_code = 'Error' OR peer_name NOT IN (SELECT callee[2] FROM callees))
                SELECT pair[1], pair[2], pair[3], pair[4], pair[5], pair[6], sum(weight)::BIGINT AS calls,
                  sum(if(status_code = 'Error', weight, 0))::BIGINT, avg(duration) / 1e6
                FROM pairs WHERE other[1] <> '' AND other <> own GROUP BY ALL ORDER BY calls DESC, 1, 2, 3, 4, 5, 6 LIMIT %d""".formatted(new Selection(scan), scan.limit());
        return new Results.CallMap(
                scan.range(),
                database.rows(
                        sql,
                        row -> new Results.Calls(
                                new Results.Party(row.getString(1), row.getString(2), row.getString(3)),
                                new Results.Party(row.getString(4), row.getString(5), row.getString(6)),
                                row.getLong(7),
                                row.getLong(8),
                                row.getDouble(9))));
    }
}
