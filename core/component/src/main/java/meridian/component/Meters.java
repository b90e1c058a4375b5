package meridian.component;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Selects meters of a registry.
 *
 * @param tag only meters with one of the values for this tag; empty for all
 */
public record Meters(List<String> names, String tag, List<String> values) {
    public static Meters of(String name) {
        return new Meters(List.of(name), "", List.of());
    }

    public static Meters of(String name, String tag, List<String> values) {
        return new Meters(List.of(name), tag, values);
    }

    public Meters and(String name) {
        List<String> more = new ArrayList<>(names);
        more.add(name);
        return new Meters(more, tag, values);
    }

    public Stream<Meter> in(MeterRegistry registry) {
        return names.stream()
                .flatMap(name -> registry.find(name).meters().stream())
                .filter(meter -> tag.isEmpty()
                        || values.contains(String.valueOf(meter.getId().getTag(tag))));
    }

    /** The total count since startup; 0 if there is no such meter yet. */
    public double count(MeterRegistry registry) {
        return in(registry).mapToDouble(Meters::count).sum();
    }

    private static double count(Meter meter) {
        return switch (meter) {
            case Counter counter -> counter.count();
            case FunctionCounter counter -> counter.count();
            case Timer timer -> timer.count();
            default -> 0;
        };
    }

    /** NaN if there is no such meter. */
    public double now(MeterRegistry registry) {
        double[] found = in(registry)
                .filter(Gauge.class::isInstance)
                .mapToDouble(meter -> ((Gauge) meter).value())
                .toArray();
        double sum = 0;
        for (double value : found) {
            sum += value;
        }
        return found.length == 0 ? Double.NaN : sum;
    }
}
