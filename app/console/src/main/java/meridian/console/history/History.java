package meridian.console.history;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import meridian.base.Environment;
import meridian.component.Chart;
import meridian.component.Meters;
import meridian.server.Metrics;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Samples the node's metrics at clock-aligned steps, so that all nodes use the same steps. */
public final class History implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(History.class);
    private static final double NANOS_PER_SECOND = 1e9;

    private static final double PERCENT = 100;
    private static final List<Chart> OF_NODE = List.of(
            Chart.gauge("databaseBytes", "Store", "B", Meters.of("meridian.store.size.bytes"), 1),
            Chart.gauge("heapBytes", "Heap", "B", Meters.of("jvm.memory.used", "area", List.of("heap")), 1),
            Chart.gauge("cpu", "Processors", "%", Meters.of("system.cpu.usage"), PERCENT));

    private final List<Chart> charts;
    private final HistoryFile file;
    private final ChartSampler reader;
    private final Metrics metrics;
    private final Environment ports;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread;
    private volatile Map<String, Double> latest = Map.of();

    private History(List<Chart> charts, HistoryFile file, Metrics metrics, Environment ports) {
        this.charts = charts;
        this.file = file;
        this.reader = new ChartSampler(metrics.registry(), charts);
        this.metrics = metrics;
        this.ports = ports;
        this.thread = Tasks.service("console-history", this::run);
    }

    public static History start(
            Path folder, Duration step, Stream<Chart> declared, Metrics metrics, Environment ports) {
        // The overview shows the first charts, and rates are more informative than gauges.
        List<Chart> charts = Stream.concat(declared, OF_NODE.stream())
                .sorted(Comparator.comparing(chart -> chart.reading() instanceof Chart.Reading.Now))
                .toList();
        List<String> names = charts.stream().map(Chart::name).toList();
        HistoryFile file = HistoryFile.open(ports.disk(), folder.resolve("history"), step.toMillis(), names);
        History history = new History(charts, file, metrics, ports);
        history.thread.start();
        return history;
    }

    List<Chart> charts() {
        return charts;
    }

    private void run() {
        long step = file.rings().getFirst().step();
        long before = ports.ticker().nanos();
        long noted = ports.clock().unixMillis() / step;
        reader.poll(Double.NaN);
        try {
            while (!closing.await(step - ports.clock().unixMillis() % step, TimeUnit.MILLISECONDS)) {
                long number = Math.round((double) ports.clock().unixMillis() / step);
                // The clock may be adjusted and read slightly before the step boundary.
                if (number != noted) {
                    long now = ports.ticker().nanos();
                    note(number, (now - before) / NANOS_PER_SECOND);
                    before = now;
                    noted = number;
                }
            }
        } catch (InterruptedException _) {
            // The node is stopping.
        }
    }

    private void note(long number, double seconds) {
        try {
            metrics.poll();
            Map<String, Double> figures = reader.poll(seconds);
            float[] row = new float[Ring.COLUMNS];
            Arrays.fill(row, Float.NaN);
            figures.forEach((name, value) -> row[file.column(name)] = value.floatValue());
            latest = figures;
            synchronized (file) {
                file.add(number, row);
            }
        } catch (RuntimeException e) {
            LOG.warn("failed to record metrics", e);
        }
    }

    /** The latest samples by name; NaN if unknown. */
    public Map<String, Double> latest() {
        return latest;
    }

    /** The steps that cover a time range. */
    TimeGrid span(long from, long to, int points) {
        List<Ring> rings = file.rings();
        long now = ports.clock().unixMillis();
        long begin = Math.max(from, now - rings.getLast().span());
        long age = now - begin;
        Ring ring =
                rings.stream().filter(each -> each.span() >= age).findFirst().orElseGet(rings::getLast);
        long wanted = Math.max(ring.step(), (to - begin) / Math.max(1, points));
        return TimeGrid.of(begin, to, Math.ceilDiv(wanted, ring.step()) * ring.step());
    }

    /** All of the coarsest steps, used for the baseline. */
    TimeGrid days() {
        Ring last = file.rings().getLast();
        long now = ports.clock().unixMillis();
        return TimeGrid.of(now - last.span() + last.step(), now, last.step());
    }

    /** The metric at each step. */
    Curve values(String name, TimeGrid span) {
        int column = file.column(name);
        if (column < 0) {
            return new Curve(span, _ -> Double.NaN);
        }
        synchronized (file) {
            Ring ring = ring(span);
            long steps = span.step() / ring.step();
            return new Curve(span, index -> {
                long last = span.time(index) / ring.step();
                return ring.mean(last - steps, last, column);
            });
        }
    }

    /** The finest ring that covers the range, or the coarsest whose step divides the grid's step. */
    private Ring ring(TimeGrid span) {
        long age = ports.clock().unixMillis() - span.first();
        return file.rings().stream()
                .filter(each -> span.step() % each.step() == 0 && each.span() + span.step() >= age)
                .findFirst()
                .orElseGet(() -> file.rings().getLast());
    }

    @Override
    public void close() {
        closing.countDown();
    }
}
