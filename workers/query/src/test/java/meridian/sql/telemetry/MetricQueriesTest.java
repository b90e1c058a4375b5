package meridian.sql.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import io.opentelemetry.proto.metrics.v1.Gauge;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.MetricsData;
import io.opentelemetry.proto.resource.v1.Resource;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import meridian.telemetry.api.Attributes;
import meridian.telemetry.api.MetricType;
import meridian.telemetry.api.Payload;
import meridian.telemetry.api.Results;
import meridian.telemetry.api.Statistic;
import meridian.telemetry.api.TelemetryTable;
import meridian.telemetry.api.TimeRange;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the statistics of exported points with those of the observations behind them. */
class MetricQueriesTest {
    private static final List<Double> BOUNDS = List.of(10.0, 50.0, 100.0, 500.0, 5000.0);

    @AutoClose
    private final Tables tables;

    private final MetricsData.Builder data = MetricsData.newBuilder();

    private record Observation(int second, double value) {}

    MetricQueriesTest(@TempDir Path folder) {
        tables = new Tables(folder);
    }

    private Metric.Builder metric(String service, String name) {
        return data.addResourceMetricsBuilder()
                .setResource(Tables.service(service))
                .addScopeMetricsBuilder()
                .addMetricsBuilder()
                .setName(name);
    }

    private void count(String service, String series, int start, int second, long value) {
        metric(service, "count")
                .getSumBuilder()
                .setIsMonotonic(true)
                .setAggregationTemporality(AggregationTemporality.AGGREGATION_TEMPORALITY_CUMULATIVE)
                .addDataPointsBuilder()
                .addAttributes(Tables.attribute("series", series))
                .setStartTimeUnixNano(start == 0 ? 0 : Tables.nanos(start))
                .setTimeUnixNano(Tables.nanos(second))
                .setAsInt(value);
    }

    private List<Double> chart(String metric, Statistic statistic, int from, int to, int step) {
        return MetricQueries.metric(
                        tables.database,
                        tables.scan(
                                TelemetryTable.METRICS,
                                from,
                                to,
                                step,
                                Map.of("metric", metric, "statistic", statistic)))
                .lines()
                .getFirst()
                .points()
                .stream()
                .map(Results.Point::value)
                .toList();
    }

    private static double[] between(List<Observation> all, int from, int to) {
        return all.stream()
                .filter(each -> each.second >= from && each.second < to)
                .mapToDouble(Observation::value)
                .sorted()
                .toArray();
    }

    /** The exponential histogram halves its resolution after a while, as an SDK's does. */
    private void export(String service, AggregationTemporality temporality, int from, int to, double[] values) {
        metric(service, "count")
                .getSumBuilder()
                .setIsMonotonic(true)
                .setAggregationTemporality(temporality)
                .addDataPointsBuilder()
                .setStartTimeUnixNano(Tables.nanos(from))
                .setTimeUnixNano(Tables.nanos(to))
                .setAsInt(values.length);
        var explicit = metric(service, "explicit")
                .getHistogramBuilder()
                .setAggregationTemporality(temporality)
                .addDataPointsBuilder()
                .setStartTimeUnixNano(Tables.nanos(from))
                .setTimeUnixNano(Tables.nanos(to))
                .setCount(values.length)
                .setSum(Arrays.stream(values).sum())
                .addAllExplicitBounds(BOUNDS)
                .addAllBucketCounts(Collections.nCopies(BOUNDS.size() + 1, 0L));
        int scale = to < 800 ? 5 : 4;
        int[] indexes = Arrays.stream(values)
                .mapToInt(value -> (int) Math.ceil(Math.log(value) / Math.log(2) * (1 << scale)) - 1)
                .toArray();
        var exponential = metric(service, "exponential")
                .getExponentialHistogramBuilder()
                .setAggregationTemporality(temporality)
                .addDataPointsBuilder()
                .setStartTimeUnixNano(Tables.nanos(from))
                .setTimeUnixNano(Tables.nanos(to))
                .setCount(values.length)
                .setScale(scale)
                .getPositiveBuilder()
                .setOffset(indexes[0])
                .addAllBucketCounts(Collections.nCopies(indexes[values.length - 1] - indexes[0] + 1, 0L));
        for (int i = 0; i < values.length; i++) {
            int bucket = -Collections.binarySearch(BOUNDS, values[i]) - 1;
            explicit.setBucketCounts(bucket, explicit.getBucketCounts(bucket) + 1);
            exponential.setBucketCounts(
                    indexes[i] - indexes[0], exponential.getBucketCounts(indexes[i] - indexes[0]) + 1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rates_and_percentiles_equal_those_of_the_observations_through_restarts(boolean isDelta) {
        Random random = new Random(2);
        List<Observation> all = new ArrayList<>();
        // After the second restart of "a", its count is higher than before.
        new TreeMap<>(Map.of("a", List.of(0, 900, 930), "b", List.of(0, 1110))).forEach((service, starts) -> {
            List<Observation> own = random.ints(9000, 0, 1500)
                    .filter(second -> second / 30 != 30 || random.nextInt(9) == 0)
                    .mapToObj(second -> new Observation(second, Math.exp(3 + second / 700.0 + random.nextGaussian())))
                    .toList();
            all.addAll(own);
            for (int to = 30, from = 0; to <= 1500; from = isDelta || starts.contains(to) ? to : from, to += 30) {
                export(service, AggregationTemporality.forNumber(isDelta ? 1 : 2), from, to, between(own, from, to));
            }
        });
        tables.add(Payload.Signal.METRICS, data);
        // The sender repeats its request.
        tables.add(Payload.Signal.METRICS, data);
        tables.mergeAll();

        List<Double> rates = chart("count", Statistic.RATE, 600, 1320, 120);
        List<Double> means = chart("explicit", Statistic.AVG, 600, 1320, 120);
        List<Double> explicit = chart("explicit", Statistic.P95, 600, 1320, 120);
        List<Double> exponential = chart("exponential", Statistic.P95, 600, 1320, 120);
        for (int step = 0; step < 6; step++) {
            double[] sorted = between(all, 600 + 120 * step, 720 + 120 * step);
            assertThat(rates.get(step)).isCloseTo(sorted.length / 120.0, within(1e-6));
            assertThat(means.get(step))
                    .isCloseTo(Arrays.stream(sorted).average().orElseThrow(), within(1e-6));
            assertThat(explicit.get(step)).isCloseTo(asPrometheus(sorted, 0.95), within(1e-6));
            assertThat(exponential.get(step))
                    .isCloseTo(sorted[(int) Math.ceil(0.95 * sorted.length) - 1], withinPercentage(4.5));
        }
    }

    /** Returns what {@code histogram_quantile} would. */
    private static double asPrometheus(double[] sorted, double quantile) {
        double rank = quantile * sorted.length;
        int bucket = -Collections.binarySearch(BOUNDS, sorted[(int) Math.ceil(rank) - 1]) - 1;
        double lower = BOUNDS.get(bucket - 1);
        double upper = BOUNDS.get(bucket);
        long below = Arrays.stream(sorted).filter(value -> value <= lower).count();
        return lower
                + (upper - lower)
                        * (rank - below)
                        / (Arrays.stream(sorted).filter(value -> value <= upper).count() - below);
    }

    @Test
    void a_steady_rate_has_no_gaps_and_no_dip_at_its_end() {
        IntStream.range(0, 10).forEach(i -> count("web", "", -9000, 7 + 60 * i, 5000 + 120L * i));
        tables.add(Payload.Signal.METRICS, data);

        assertThat(chart("count", Statistic.RATE, 300, 600, 15))
                .hasSize(20)
                .allSatisfy(rate -> assertThat(rate).isCloseTo(2, within(1e-9)));
    }

    @Test
    void a_counter_without_a_start_time_resets_when_it_falls() {
        Map.of(10, 100, 20, 130, 30, 5, 40, 6).forEach((second, value) -> count("web", "", 0, second, value));
        tables.add(Payload.Signal.METRICS, data);

        assertThat(chart("count", Statistic.INCREASE, 0, 60, 60)).containsExactly(36.0);
    }

    @Test
    void the_first_error_of_an_old_process_counts() {
        IntStream.range(0, 10).forEach(i -> count("web", "ok", -9000, 60 * i, 5000));
        count("web", "error", -9000, 540, 3);
        tables.add(Payload.Signal.METRICS, data);

        assertThat(chart("count", Statistic.INCREASE, 420, 540, 60)).containsExactly(0.0, 3.0);
    }

    @Test
    void a_gauge_counts_with_the_last_value_of_each_series() {
        Map.of(1, 9, 2, 4, 3, 2, 61, 7)
                .forEach((second, value) -> metric("s" + second % 2, "depth")
                        .getGaugeBuilder()
                        .addDataPointsBuilder()
                        .setTimeUnixNano(Tables.nanos(second))
                        .setAsInt(value));
        tables.add(Payload.Signal.METRICS, data);

        assertThat(chart("depth", Statistic.SUM, 0, 120, 60)).containsExactly(6.0, 7.0);
        assertThat(chart("depth", Statistic.AVG, 0, 120, 60)).containsExactly(3.0, 7.0);
        assertThat(chart("depth", Statistic.MAX, 0, 120, 60)).containsExactly(9.0, 7.0);
        assertThatThrownBy(() -> chart("depth", Statistic.P95, 0, 120, 60))
                .hasMessage("The statistics of this gauge are sum, avg, min, max.");
    }

    @Test
    void an_attribute_with_many_values_does_not_displace_other_metrics() {
        IntStream.range(0, 2000).forEach(user -> count("web", "user " + user, 1, 10, 1));
        metric("web", "depth")
                .getGaugeBuilder()
                .addDataPointsBuilder()
                .setTimeUnixNano(Tables.nanos(1))
                .setAsInt(4);

        assertThat(tables.add(Payload.Signal.METRICS, data)).isEqualTo(1900);
        assertThat(chart("depth", Statistic.SUM, 0, 60, 60)).containsExactly(4.0);
        assertThat(chart(Attributes.DROPPED_METRIC, Statistic.INCREASE, 0, 4000, 4000))
                .containsExactly(1900.0);
    }

    @Test
    void a_histogram_without_bounds_has_no_percentiles() {
        MetricSteps steps = new MetricSteps(new TimeRange(0, 10), 10, MetricType.HISTOGRAM);
        steps.add(new MetricSteps.Sample(1, true, 1, 2, 3, 9, List.of(), List.of(3L), 0));

        assertThat(steps.points(Statistic.P95)).isEmpty();
        assertThat(steps.points(Statistic.AVG)).containsExactly(new Results.Point(0, 3));
    }

    @Test
    void a_series_that_has_ended_frees_its_place() {
        SeriesLimit limit = new SeriesLimit();

        assertThat(LongStream.range(0, 3).mapToObj(i -> limit.admits("count", i, i * SeriesLimit.PERIOD_MILLIS, 1)))
                .containsExactly(true, false, true);
    }

    @Test
    void two_processes_of_one_instance_are_counted_apart() {
        for (int export = 1; export <= 10; export++) {
            count("web", "", 1, 15 * export, 30L * export);
            count("web", "", 2, 15 * export + 1, 10L * export);
        }
        for (int process = 1; process <= 2; process++) {
            metric("web", "active")
                    .getSumBuilder()
                    .setAggregationTemporality(AggregationTemporality.AGGREGATION_TEMPORALITY_CUMULATIVE)
                    .addDataPointsBuilder()
                    .setStartTimeUnixNano(Tables.nanos(process))
                    .setTimeUnixNano(Tables.nanos(15 + process))
                    .setAsInt(process);
        }
        tables.add(Payload.Signal.METRICS, data);

        assertThat(chart("count", Statistic.INCREASE, 0, 300, 300)).containsExactly(400.0);
        assertThat(chart("active", Statistic.SUM, 0, 30, 30)).containsExactly(3.0);
    }

    private void gauge(String instance, String name, int value, int... seconds) {
        Gauge.Builder points = data.addResourceMetricsBuilder()
                .setResource(Resource.newBuilder().addAttributes(Tables.attribute(Attributes.INSTANCE, instance)))
                .addScopeMetricsBuilder()
                .addMetricsBuilder()
                .setName(name)
                .getGaugeBuilder();
        for (int second : seconds) {
            points.addDataPointsBuilder().setTimeUnixNano(Tables.nanos(second)).setAsInt(value);
        }
    }

    @Test
    void a_release_and_its_rollback_do_not_multiply_a_gauge() {
        gauge("first", "depth", 60, 15, 30, 45, 52);
        gauge("first", Attributes.STOPPED_METRIC, 1, 53);
        gauge("second", "depth", 60, 50, 65, 72);
        gauge("second", Attributes.STOPPED_METRIC, 1, 73);
        gauge("third", "depth", 60, 70);
        tables.add(Payload.Signal.METRICS, data);

        assertThat(chart("depth", Statistic.SUM, 0, 75, 75)).containsExactly(60.0);
        assertThat(chart("depth", Statistic.SUM, 0, 75, 15)).containsOnly(60.0);
        assertThat(MetricQueries.metrics(tables.database, tables.scan(TelemetryTable.METRICS, Map.of())))
                .extracting(Results.Metric::name)
                .containsExactly("depth");
    }

    @Test
    void the_gauge_of_a_lost_node_counts_until_it_is_overdue() {
        gauge("lost", "depth", 5, 1, 16, 31);
        gauge("running", "depth", 1, 10, 25, 40, 55, 70, 85);
        tables.add(Payload.Signal.METRICS, data);

        assertThat(chart("depth", Statistic.SUM, 0, 90, 15)).containsExactly(6.0, 6.0, 6.0, 6.0, 1.0, 1.0);
        assertThat(chart("depth", Statistic.SUM, 0, 90, 90)).containsExactly(1.0);
    }

    @Test
    void instances_that_export_less_often_than_once_in_a_step_are_still_added() {
        gauge("one", "depth", 1, 1, 61, 121);
        gauge("other", "depth", 2, 31, 91);
        tables.add(Payload.Signal.METRICS, data);

        assertThat(chart("depth", Statistic.SUM, 45, 135, 15)).containsExactly(3.0, 3.0, 3.0);
    }

    @Test
    void a_timer_without_buckets_opens_with_its_mean() {
        metric("web", "timer")
                .getHistogramBuilder()
                .setAggregationTemporality(AggregationTemporality.AGGREGATION_TEMPORALITY_DELTA)
                .addDataPointsBuilder()
                .setTimeUnixNano(Tables.nanos(30))
                .setCount(4)
                .setSum(10);
        tables.add(Payload.Signal.METRICS, data);

        assertThat(MetricQueries.metric(tables.database, tables.scan(TelemetryTable.METRICS, Map.of("metric", "timer")))
                        .onlyValue())
                .contains(2.5);
    }
}
