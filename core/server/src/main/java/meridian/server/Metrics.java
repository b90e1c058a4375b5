package meridian.server;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.Exemplars;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import meridian.base.Bytes;
import meridian.base.Durations;
import meridian.base.Ticker;

/** The metrics of a process, in Prometheus' text form. */
public final class Metrics implements AutoCloseable {
    private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";
    private static final Duration RECENT = Duration.ofSeconds(1);

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics collections = new JvmGcMetrics();
    private final List<MetricSource<?>> observed = new CopyOnWriteArrayList<>();
    private final Ticker ticker;
    private String page = "";
    private long scraped;

    public Metrics(Ticker ticker) {
        this.ticker = ticker;
    }

    /** Adds process metrics: memory, garbage collection, threads, processors. */
    public Metrics withProcess() {
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        ProcessMetrics.bind(this);
        collections.bindTo(registry);
        return this;
    }

    /** For counters and timers. */
    public MeterRegistry registry() {
        return registry;
    }

    /** Registers a latency histogram. The name is the Prometheus name, and ends with the unit: seconds. */
    public void durations(String name, String help, Durations durations) {
        collect(() -> {
            ClassicHistogramBuckets buckets = ClassicHistogramBuckets.of(Durations.steps(), durations.counts());
            return new HistogramSnapshot(
                    new MetricMetadata(name, help),
                    List.of(new HistogramSnapshot.HistogramDataPointSnapshot(
                            buckets, durations.sumSeconds(), Labels.EMPTY, Exemplars.EMPTY, 0)));
        });
    }

    /**
     * One gauge for each entry that the source has at a scrape. The name is the Prometheus name.
     *
     * @return an action that unregisters it: names must be unique
     */
    public Runnable gauges(String name, String help, String label, Supplier<Map<String, Double>> source) {
        return gauges(
                name,
                help,
                List.of(label),
                () -> source.get().entrySet().stream()
                        .collect(Collectors.toMap(each -> List.of(each.getKey()), Map.Entry::getValue)));
    }

    /** As above with several labels, whose values are the keys. */
    public Runnable gauges(String name, String help, List<String> labels, Supplier<Map<List<String>, Double>> source) {
        return collect(() -> new GaugeSnapshot(
                new MetricMetadata(name, help),
                source.get().entrySet().stream()
                        .map(each -> new GaugeSnapshot.GaugeDataPointSnapshot(
                                each.getValue(), Labels.of(labels, each.getKey()), null))
                        .toList()));
    }

    private Runnable collect(Collector collector) {
        registry.getPrometheusRegistry().register(collector);
        return () -> registry.getPrometheusRegistry().unregister(collector);
    }

    /** For values from one source, which is read once per scrape so that they are consistent. */
    public <T> MetricSource<T> observe(Supplier<T> source) {
        MetricSource<T> added = new MetricSource<>(registry, source);
        observed.add(added);
        return added;
    }

    /** Refreshes the observed sources, for direct readers of the registry. */
    public synchronized void poll() {
        observed.forEach(MetricSource::poll);
    }

    public synchronized String scrape() {
        poll();
        page = registry.scrape();
        scraped = ticker.nanos();
        return page;
    }

    /** Cached for up to a second, for potentially many clients. */
    public synchronized String recent() {
        return page.isEmpty() || ticker.since(scraped).compareTo(RECENT) > 0 ? scrape() : page;
    }

    /** The Prometheus scrape response. */
    public AdminResponse response() {
        return new AdminResponse(AdminResponse.OK, PROMETHEUS, Bytes.utf8(scrape()));
    }

    @Override
    public void close() {
        collections.close();
        registry.close();
    }
}
