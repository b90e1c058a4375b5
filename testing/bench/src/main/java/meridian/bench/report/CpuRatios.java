package meridian.bench.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import meridian.bench.BenchFailure;

/**
 * Meridian's operations per CPU second, divided by those of the first peer. Unlike a rate, this depends little on the machine's speed.
 *
 * @param byMeasure the median of the rounds
 */
public record CpuRatios(Map<String, Double> byMeasure) {
    private static final double SHARE_MIN = 0.75;

    /** Reads them from a {@link JsonReport}. Measures that have no CPU time for both systems are left out. */
    public static CpuRatios ofReport(String json, String subject) {
        JsonNode report = parse(json);
        String peer = report.path("systems").fieldNames().next();
        Map<String, Double> ratios = new TreeMap<>();
        for (JsonNode measure : report.path("measures")) {
            List<Double> rounds = IntStream.range(0, rounds(measure, subject).size())
                    .mapToObj(round -> micros(measure, peer, round) / micros(measure, subject, round))
                    .filter(ratio -> ratio > 0 && Double.isFinite(ratio))
                    .toList();
            Spread.of(rounds)
                    .ifPresent(spread -> ratios.put(measure.path("name").asText(), spread.median()));
        }
        return new CpuRatios(ratios);
    }

    private static JsonNode parse(String json) {
        try {
            return new ObjectMapper().readTree(json);
        } catch (JsonProcessingException e) {
            throw new BenchFailure("The report is not JSON: " + e.getMessage(), e);
        }
    }

    private static JsonNode rounds(JsonNode measure, String system) {
        return measure.path("systems").path(system).path("rounds");
    }

    private static double micros(JsonNode measure, String system, int round) {
        return rounds(measure, system)
                .path(round)
                .path("serverCpuMicrosPerOperation")
                .asDouble();
    }

    /** Describes each ratio that has fallen by more than a quarter. It fails if there is nothing to compare. */
    public List<String> regressionsFrom(CpuRatios recorded) {
        List<String> common = byMeasure.keySet().stream()
                .filter(recorded.byMeasure::containsKey)
                .toList();
        if (common.isEmpty()) {
            throw new BenchFailure("This run and the recorded one have no measure with CPU times in common.");
        }
        return common.stream()
                .filter(measure -> of(measure) < SHARE_MIN * recorded.of(measure))
                .map(measure -> String.format(
                        Locale.ROOT,
                        "%s: the operations per CPU second have fallen from %.2f to %.2f of the peer's.",
                        measure,
                        recorded.of(measure),
                        of(measure)))
                .toList();
    }

    private double of(String measure) {
        return Objects.requireNonNull(byMeasure.get(measure));
    }
}
