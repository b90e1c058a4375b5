package meridian.sql.telemetry;

import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import io.opentelemetry.proto.metrics.v1.DataPointFlags;
import io.opentelemetry.proto.metrics.v1.ExponentialHistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.MetricsDataOrBuilder;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import io.opentelemetry.proto.metrics.v1.Sum;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.server.config.Kind;
import meridian.telemetry.api.Attributes;
import meridian.telemetry.api.MetricType;

/** Turns the points of one metric into rows, as they were sent. {@link MetricSteps} computes the increases of cumulative ones. */
record MetricRows(Metric metric, Batch.Source source, long sourceId, Batch batch) {
    private static final int BUCKETS_MAX = 1024;
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    /** @param counts one more than there are bounds, or none */
    private record Buckets(List<Double> bounds, List<Long> counts) {
        static final Buckets NONE = new Buckets(List.of(), List.of());

        boolean isValid() {
            return (counts.size() == bounds.size() + 1 || equals(NONE))
                    && bounds.stream().noneMatch(bound -> bound.isNaN())
                    && counts.stream().allMatch(count -> count >= 0)
                    && IntStream.range(1, bounds.size()).allMatch(i -> bounds.get(i - 1) <= bounds.get(i));
        }
    }

    /** Holds the fields that all kinds of points have. */
    private record Header(List<KeyValue> attributes, long startNanos, long nanos, int flags) {}

    static void add(MetricsDataOrBuilder data, Batch batch) {
        for (var resource : data.getResourceMetricsList()) {
            Batch.Source process = batch.source(resource.getResource());
            long processId = hash(FNV_OFFSET, process.columns().toString());
            for (var scope : resource.getScopeMetricsList()) {
                Batch.Source source = process.in(scope.getScope());
                long id = hash(processId, source.columns().getLast());
                scope.getMetricsList().forEach(metric -> new MetricRows(metric, source, id, batch).addPoints());
            }
        }
    }

    static void addDropped(String reason, long count, Batch.Source source, Batch batch) {
        NumberDataPoint.Builder point = NumberDataPoint.newBuilder().setAsInt(count);
        point.addAttributesBuilder().setKey("reason").getValueBuilder().setStringValue(reason);
        Sum.Builder sum = Sum.newBuilder()
                .setAggregationTemporality(AggregationTemporality.AGGREGATION_TEMPORALITY_DELTA)
                .addDataPoints(point);
        new MetricRows(
                        Metric.newBuilder()
                                .setName(Attributes.DROPPED_METRIC)
                                .setSum(sum)
                                .build(),
                        source,
                        FNV_OFFSET,
                        batch)
                .addPoints();
    }

    private static long hash(long seed, String text) {
        long hash = seed;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * FNV_PRIME;
        }
        return hash * FNV_PRIME;
    }

    /** A metric has one kind of points, and the lists of the others are empty. */
    private void addPoints() {
        metric.getGauge().getDataPointsList().forEach(point -> addNumber(MetricType.GAUGE, point));
        MetricType ofSum = metric.getSum().getIsMonotonic() || isDelta() ? MetricType.COUNTER : MetricType.GAUGE;
        metric.getSum().getDataPointsList().forEach(point -> addNumber(ofSum, point));
        metric.getHistogram().getDataPointsList().forEach(this::addHistogram);
        metric.getExponentialHistogram().getDataPointsList().forEach(this::addExponential);
        metric.getSummary()
                .getDataPointsList()
                .forEach(point -> addRow(
                        MetricType.SUMMARY,
                        new Header(
                                point.getAttributesList(),
                                point.getStartTimeUnixNano(),
                                point.getTimeUnixNano(),
                                point.getFlags()),
                        (double) point.getCount(),
                        point.getSum(),
                        Buckets.NONE));
    }

    private boolean isDelta() {
        return List.of(
                        metric.getSum().getAggregationTemporality(),
                        metric.getHistogram().getAggregationTemporality(),
                        metric.getExponentialHistogram().getAggregationTemporality())
                .contains(AggregationTemporality.AGGREGATION_TEMPORALITY_DELTA);
    }

    private void addNumber(MetricType type, NumberDataPoint point) {
        addRow(
                type,
                new Header(
                        point.getAttributesList(),
                        point.getStartTimeUnixNano(),
                        point.getTimeUnixNano(),
                        point.getFlags()),
                point.hasAsInt() ? (double) point.getAsInt() : point.getAsDouble(),
                0,
                Buckets.NONE);
    }

    private void addHistogram(HistogramDataPoint point) {
        addRow(
                MetricType.HISTOGRAM,
                new Header(
                        point.getAttributesList(),
                        point.getStartTimeUnixNano(),
                        point.getTimeUnixNano(),
                        point.getFlags()),
                (double) point.getCount(),
                point.getSum(),
                new Buckets(point.getExplicitBoundsList(), point.getBucketCountsList()));
    }

    /** The bucket with the index i ends at base^(i+1). Each side begins with an empty bucket, which gives the next one its lower bound. */
    private void addExponential(ExponentialHistogramDataPoint point) {
        var negative = point.getNegative();
        var positive = point.getPositive();
        if (negative.getBucketCountsCount() + positive.getBucketCountsCount() > BUCKETS_MAX) {
            batch.drop(Batch.Drop.TOO_LARGE);
            return;
        }
        DoubleUnaryOperator power = index -> StrictMath.pow(2, Math.scalb(index, -point.getScale()));
        NavigableMap<Double, Long> counts = new TreeMap<>(Map.of(0.0, point.getZeroCount()));
        for (int i = 0; i < negative.getBucketCountsCount(); i++) {
            counts.put(-Double.MIN_NORMAL, 0L);
            counts.putIfAbsent(-power.applyAsDouble(negative.getOffset() + i + 1.0), 0L);
            counts.merge(
                    -power.applyAsDouble(negative.getOffset() + (double) i), negative.getBucketCounts(i), Long::sum);
        }
        for (int i = 0; i < positive.getBucketCountsCount(); i++) {
            counts.putIfAbsent(power.applyAsDouble(positive.getOffset() + (double) i), 0L);
            counts.merge(power.applyAsDouble(positive.getOffset() + i + 1.0), positive.getBucketCounts(i), Long::sum);
        }
        addRow(
                MetricType.HISTOGRAM,
                new Header(
                        point.getAttributesList(),
                        point.getStartTimeUnixNano(),
                        point.getTimeUnixNano(),
                        point.getFlags()),
                (double) point.getCount(),
                point.getSum(),
                new Buckets(
                        List.copyOf(counts.keySet()),
                        Stream.concat(counts.values().stream(), Stream.of(0L)).toList()));
    }

    /** @param value the count, for a histogram or a summary */
    private void addRow(MetricType type, Header header, double value, double sum, Buckets buckets) {
        // Libraries report NaN for a gauge that has no value at the moment.
        if ((header.flags & DataPointFlags.DATA_POINT_FLAGS_NO_RECORDED_VALUE_MASK_VALUE) != 0
                || Double.isNaN(value)
                || !batch.takesMore()) {
            return;
        }
        if (buckets.counts.size() > 2 * BUCKETS_MAX
                || metric.getName().isEmpty()
                || !Double.isFinite(value + sum)
                || !buckets.isValid()) {
            batch.drop(Batch.Drop.MALFORMED);
            return;
        }
        String name = Values.name(metric.getName());
        String attributes = Values.json(Values.attributes(header.attributes));
        long id = hash(hash(sourceId, name), attributes);
        batch.point(
                name,
                id,
                header.nanos,
                source,
                name,
                Kind.written(type),
                Values.name(metric.getUnit()),
                Values.name(metric.getDescription()),
                attributes,
                id,
                metric.hasGauge() ? "" : isDelta() ? "delta" : "cumulative",
                Math.max(0, header.startNanos / 1000),
                value,
                sum,
                buckets.bounds.toString(),
                buckets.counts.toString());
    }
}
