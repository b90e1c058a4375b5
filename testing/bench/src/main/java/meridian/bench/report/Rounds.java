package meridian.bench.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;

/** Takes measurements in turn. */
public final class Rounds {
    private static final int ROUNDS = 3;

    private Rounds() {}

    public static void warmUp(int times, Map<String, DoubleSupplier> runs) {
        for (int i = 0; i < times; i++) {
            for (DoubleSupplier run : runs.values()) {
                double _ = run.getAsDouble();
            }
        }
    }

    /** A table of their medians and ranges, and of their ratios to the first. */
    public static String compare(String title, Map<String, DoubleSupplier> runs) {
        SequencedMap<String, List<Double>> results = new LinkedHashMap<>();
        for (int round = 0; round < ROUNDS; round++) {
            runs.forEach((name, run) ->
                    results.computeIfAbsent(name, _ -> new ArrayList<>()).add(run.getAsDouble()));
        }
        List<Double> first = results.firstEntry().getValue();
        Table table = new Table("", title, "ratio to the first");
        results.forEach((name, values) -> table.add(
                name,
                Spread.format("%.2f", values),
                Spread.format(
                        "%.2f",
                        IntStream.range(0, ROUNDS)
                                .mapToObj(round -> values.get(round) / first.get(round))
                                .toList())));
        return table.text();
    }
}
