package meridian.server;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * A source of metrics.
 *
 * @param <T> its snapshot type
 */
public final class MetricSource<T> {
    private final MeterRegistry registry;
    private final Supplier<T> source;
    private Consumer<T> polled = _ -> {};
    private volatile T latest;

    MetricSource(MeterRegistry registry, Supplier<T> source) {
        this.registry = registry;
        this.source = source;
        this.latest = source.get();
    }

    void poll() {
        T now = source.get();
        latest = now;
        polled.accept(now);
    }

    /** For dynamic metrics: called at each scrape, so it can register them on first sight. */
    public void sampledAt(Consumer<T> listener) {
        polled = listener;
    }

    /** @param tags alternating names and values */
    public MetricSource<T> gauge(String name, String help, ToDoubleFunction<T> value, String... tags) {
        Gauge.builder(name, this, observed -> value.applyAsDouble(observed.latest))
                .description(help)
                .tags(tags)
                .register(registry);
        return this;
    }

    /** As above, for monotonic values. */
    public MetricSource<T> counter(String name, String help, ToDoubleFunction<T> value, String... tags) {
        FunctionCounter.builder(name, this, observed -> value.applyAsDouble(observed.latest))
                .description(help)
                .tags(tags)
                .register(registry);
        return this;
    }
}
