package meridian.server;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * Something that metrics are read off.
 *
 * @param <T> what it looks like at one moment
 */
public final class MetricSource<T> {
    private final MeterRegistry registry;
    private final Supplier<T> source;
    private Consumer<T> looked = _ -> {};
    private volatile T latest;

    MetricSource(MeterRegistry registry, Supplier<T> source) {
        this.registry = registry;
        this.source = source;
        this.latest = source.get();
    }

    void poll() {
        T now = source.get();
        latest = now;
        looked.accept(now);
    }

    /** For metrics of what comes and goes: called at each scrape, it can add them when it sees something for the first time. */
    public void whenLooked(Consumer<T> listener) {
        looked = listener;
    }

    /** @param tags names and values in turn */
    public MetricSource<T> gauge(String name, String help, ToDoubleFunction<T> value, String... tags) {
        Gauge.builder(name, this, observed -> value.applyAsDouble(observed.latest))
                .description(help)
                .tags(tags)
                .register(registry);
        return this;
    }

    /** As above, for what never becomes less. */
    public MetricSource<T> counter(String name, String help, ToDoubleFunction<T> value, String... tags) {
        FunctionCounter.builder(name, this, observed -> value.applyAsDouble(observed.latest))
                .description(help)
                .tags(tags)
                .register(registry);
        return this;
    }
}
