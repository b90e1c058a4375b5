package meridian.bench.report;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Median, minimum and maximum of a few numbers. */
public record Spread(double median, double min, double max) {
    /** The median, with the minimum and the maximum. */
    public static String format(String number, List<Double> numbers) {
        Spread spread = of(numbers).orElseThrow();
        return String.format(
                Locale.ROOT, number + " (" + number + " – " + number + ")", spread.median, spread.min, spread.max);
    }

    public static Optional<Spread> of(List<Double> numbers) {
        if (numbers.isEmpty()) {
            return Optional.empty();
        }
        List<Double> sorted = numbers.stream().sorted().toList();
        int middle = sorted.size() / 2;
        double median = sorted.size() % 2 == 1 ? sorted.get(middle) : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
        return Optional.of(new Spread(median, sorted.getFirst(), sorted.getLast()));
    }
}
