package meridian.bench.report;

import java.util.Locale;
import java.util.Optional;

/** The value of one measure for one system in one round, with its window's metrics if there was one. */
public record Sample(String measure, String system, int round, double value, Optional<LoadResults> load) {
    /** For progress messages. */
    public String text(Measure.Quantity quantity) {
        String metrics = load.map(LoadResults::text)
                .orElseGet(() -> String.format(Locale.ROOT, "%.2f %s", value, quantity.title()));
        return measure + ": " + metrics;
    }
}
