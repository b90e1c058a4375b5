package meridian.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import meridian.base.Machine;
import meridian.bench.BenchFailure;

/**
 * A recorded result relative to the benchmark's first peer.
 *
 * @param date the day of the measurement
 * @param advantage above 1 where Meridian is better: the ratios of times and sizes are inverted
 */
public record Ratio(String benchmark, String peer, String date, String measure, Spread advantage) {
    /** From the JSON reports, and from a CSV file for the benchmarks that write none. */
    public static List<Ratio> recorded(Path folder) {
        return Machine.disk().list(folder).stream().flatMap(Ratio::read).toList();
    }

    private static Stream<Ratio> read(Path file) {
        try {
            return file.toString().endsWith(".csv")
                    ? Files.readAllLines(file).stream().skip(1).map(Ratio::ofRow)
                    : ofReport(new ObjectMapper().readTree(file.toFile()));
        } catch (IOException e) {
            throw new BenchFailure("Failed to read " + file + ": " + e.getMessage(), e);
        }
    }

    static Ratio ofRow(String row) {
        String[] cells = row.split(",", -1);
        Spread ratio =
                new Spread(Double.parseDouble(cells[4]), Double.parseDouble(cells[5]), Double.parseDouble(cells[6]));
        return new Ratio(cells[0], cells[1], cells[7], cells[2], advantage(ratio, cells[3].equals("higher")));
    }

    private static Stream<Ratio> ofReport(JsonNode report) {
        String peer = report.path("systems").fieldNames().next();
        return report.path("measures")
                .valueStream()
                .filter(measure -> measure.has("ratio"))
                .map(measure -> {
                    JsonNode ratio = measure.path("ratio");
                    return new Ratio(
                            report.path("benchmark").asText(),
                            peer,
                            report.path("date").asText().split("T", 2)[0],
                            measure.path("name").asText(),
                            advantage(
                                    new Spread(
                                            ratio.path("median").asDouble(),
                                            ratio.path("min").asDouble(),
                                            ratio.path("max").asDouble()),
                                    measure.path("compared")
                                            .asText()
                                            .equals(Measure.Quantity.OPERATIONS_PER_SECOND.title())));
                });
    }

    private static Spread advantage(Spread ratio, boolean higherIsBetter) {
        return higherIsBetter ? ratio : new Spread(1 / ratio.median(), 1 / ratio.max(), 1 / ratio.min());
    }
}
