package meridian.model;

import static meridian.server.Refusal.Code.INVALID;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.analysis.ModelCard;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;

/** Turns a row into numbers: numeric columns are standardized, with the mean for nulls, and others are one-hot encoded. */
record Encoder(List<Column> columns) {
    private static final int CATEGORIES_MAX = 32;

    /** Tribuo's trees take quadratic time in the number of distinct values. */
    private static final int BINS = 1024;

    /**
     * @param bounds if there are any, a number is encoded as its position among them
     * @param categories the most frequent values of a column that is not numeric
     */
    record Column(
            String name, boolean numeric, double mean, double deviation, List<Double> bounds, List<String> categories) {
        double encode(@Nullable String text) {
            double parsed = number(name, text);
            double value = Double.isFinite(parsed) ? parsed : mean;
            if (bounds.isEmpty()) {
                return (value - mean) / deviation;
            }
            int found = Collections.binarySearch(bounds, value);
            return found < 0 ? -found - 1 : found;
        }
    }

    static Encoder fit(List<ModelCard.Input> inputs, List<Sample> samples, boolean binned) {
        return new Encoder(IntStream.range(0, inputs.size())
                .mapToObj(i -> fitColumn(
                        inputs.get(i),
                        binned,
                        samples.stream()
                                .flatMap(sample ->
                                        Stream.ofNullable(sample.values().get(i)))
                                .toList()))
                .toList());
    }

    private static Column fitColumn(ModelCard.Input input, boolean binned, List<String> values) {
        if (input.numeric()) {
            double[] numbers = values.stream()
                    .mapToDouble(value -> number(input.name(), value))
                    .filter(Double::isFinite)
                    .toArray();
            double deviation = Measures.deviation(numbers);
            return new Column(
                    input.name(),
                    true,
                    Measures.mean(numbers),
                    deviation > 0 ? deviation : 1,
                    binned ? bounds(numbers) : List.of(),
                    List.of());
        }
        return new Column(
                input.name(),
                false,
                0,
                1,
                List.of(),
                values.stream()
                        .collect(Collectors.groupingBy(value -> value, TreeMap::new, Collectors.counting()))
                        .entrySet()
                        .stream()
                        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                        .limit(CATEGORIES_MAX)
                        .map(Map.Entry::getKey)
                        .toList());
    }

    /** Quantiles of the distinct values, each halfway between two neighbours. */
    private static List<Double> bounds(double[] numbers) {
        double[] distinct = DoubleStream.of(numbers).distinct().sorted().toArray();
        int step = Math.ceilDiv(distinct.length, BINS);
        return IntStream.iterate(step, i -> i < distinct.length, i -> i + step)
                .mapToObj(i -> distinct[i - 1] / 2 + distinct[i] / 2)
                .toList();
    }

    /** NaN for a missing value. */
    static double number(String column, @Nullable String text) {
        try {
            return switch (text) {
                case null -> Double.NaN;
                case "nan", "-nan", "inf", "-inf", "Infinity", "-Infinity" -> Double.NaN;
                case "true" -> 1;
                case "false" -> 0;
                default -> Double.parseDouble(text);
            };
        } catch (NumberFormatException _) {
            throw new Refusal(INVALID, "The model's input \"" + column + "\" must be a number.");
        }
    }

    int width() {
        return columns.stream()
                .mapToInt(column -> column.numeric ? 1 : column.categories.size())
                .sum();
    }

    double[] encode(List<@Nullable String> values) {
        DoubleStream.Builder encoded = DoubleStream.builder();
        for (int i = 0; i < columns.size(); i++) {
            Column column = columns.get(i);
            String value = values.get(i);
            if (column.numeric) {
                encoded.add(column.encode(value));
            }
            column.categories.forEach(category -> encoded.add(category.equals(value) ? 1 : 0));
        }
        return encoded.build().toArray();
    }
}
