package meridian.bench.report;

import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * A comparison with its full context, as terminal text and as Markdown.
 *
 * @param quick whether this was only a smoke run, whose numbers mean nothing
 * @param arrivals the arrival process, which determines what the latencies mean
 * @param systems each system's version and command line
 */
public record Report(
        String benchmark,
        String date,
        boolean quick,
        Map<String, String> machine,
        Map<String, String> settings,
        String arrivals,
        Map<String, SystemFacts> systems,
        Comparison comparison) {
    private static final String NO_MEASUREMENT =
            "This was a quick run, not a measurement: the windows are short and there was no warm-up.";

    public record SystemFacts(String version, String commandLine) {}

    public String text() {
        StringBuilder text = new StringBuilder();
        if (quick) {
            text.append(NO_MEASUREMENT).append("\n\n");
        }
        text.append(metrics().text());
        if (compares()) {
            text.append('\n').append(ratios().text());
        }
        return text.append(errors()).toString();
    }

    public String markdown() {
        StringBuilder page = new StringBuilder("# Benchmark: " + benchmark + "\n\n" + date + "\n\n");
        if (quick) {
            page.append("**").append(NO_MEASUREMENT).append("**\n\n");
        }
        if (compares()) {
            page.append(ratios().markdown()).append('\n');
        }
        page.append("Medians over the rounds:\n\n").append(metrics().markdown()).append(errors());
        page.append('\n').append(howToRead()).append(threads());
        page.append("\n## Machine and settings\n\n").append(facts(machine)).append(facts(settings));
        systems.forEach((name, facts) ->
                page.append(String.format("- %s %s, first node: `%s`%n", name, facts.version(), facts.commandLine())));
        return page.toString();
    }

    private String howToRead() {
        return String.format("""
                Ratios are %s divided by the system named beside it, each from the same round; the median of all \
                rounds is given, with the smallest and the greatest. %s CPU is the processor time of all processes of a \
                system, JIT compiler and garbage collector included; memory is the sum of their resident sizes. The \
                load generator runs on the same machine.
                """, comparison.subject(), arrivals);
    }

    private String threads() {
        String lines = comparison.measures().stream()
                .flatMap(measure -> comparison.samples(measure, comparison.subject()).reversed().stream()
                        .limit(1))
                .flatMap(sample ->
                        sample.load().stream().map(load -> "- " + sample.measure() + ": " + load.threads() + "\n"))
                .collect(Collectors.joining());
        return lines.isEmpty()
                ? ""
                : "\n## Threads\n\nEach pool's share of " + comparison.subject()
                        + "'s CPU time in the last round; in brackets its active threads, and the share of the busiest one.\n\n"
                        + lines;
    }

    private boolean compares() {
        return comparison.systems().size() > 1 && comparison.systems().contains(comparison.subject());
    }

    private Table ratios() {
        Table table = new Table("measure", "against", "compared", "ratio", "min – max", "goal", "reached");
        for (Measure measure : comparison.measures()) {
            for (String peer : comparison.peers()) {
                comparison
                        .ratio(measure, peer)
                        .ifPresent(ratio -> table.add(
                                measure.name(),
                                peer,
                                measure.quantity().title(),
                                number("%.2f", ratio.median()),
                                number("%.2f", ratio.min()) + " – " + number("%.2f", ratio.max()),
                                comparison.goal(measure, peer).text(),
                                comparison
                                        .reached(measure, peer)
                                        .map(Report::verdict)
                                        .orElse("–")));
            }
        }
        return table;
    }

    private static String verdict(boolean reached) {
        return reached ? "yes" : "no";
    }

    private Table metrics() {
        Table table = new Table(
                "measure",
                "system",
                "value",
                "op/s",
                "p50 ms",
                "p99 ms",
                "p99.9 ms",
                "max ms",
                "CPU µs/op",
                "load CPU µs/op",
                "memory MB",
                "errors");
        for (Measure measure : comparison.measures()) {
            for (String system : comparison.systems()) {
                comparison
                        .values(measure, system)
                        .ifPresent(value -> table.add(
                                measure.name(),
                                system,
                                measure.quantity() == Measure.Quantity.OPERATIONS_PER_SECOND
                                        ? whole(value.median())
                                        : threeDigits(value.median()),
                                metric(measure, system, Report::whole, LoadResults::operationsPerSecond),
                                metric(measure, system, Report::threeDigits, LoadResults::p50Millis),
                                metric(measure, system, Report::threeDigits, LoadResults::p99Millis),
                                metric(measure, system, Report::threeDigits, LoadResults::p999Millis),
                                metric(measure, system, Report::threeDigits, LoadResults::maxMillis),
                                metric(measure, system, Report::threeDigits, LoadResults::serverMicrosPerOperation),
                                metric(measure, system, Report::threeDigits, LoadResults::generatorMicrosPerOperation),
                                metric(measure, system, Report::whole, LoadResults::residentMegabytes),
                                Long.toString(comparison.errors(measure, system))));
            }
        }
        return table;
    }

    private String metric(
            Measure measure, String system, Function<Double, String> text, ToDoubleFunction<LoadResults> metric) {
        return comparison.metric(measure, system, metric).map(text).orElse("–");
    }

    private static String whole(double value) {
        return number("%,.0f", value);
    }

    /** Three significant digits, for microseconds and seconds alike. */
    private static String threeDigits(double value) {
        int digits = value >= 100 ? 0 : value >= 10 ? 1 : value >= 1 ? 2 : value >= 0.1 ? 3 : 4;
        return number("%,." + digits + "f", value);
    }

    private static String number(String format, double value) {
        return String.format(Locale.ROOT, format, value);
    }

    /** All errors, so that a fast refusal is not mistaken for a fast response. */
    private String errors() {
        String lines = comparison.samples().stream()
                .flatMap(sample -> sample.load().stream()
                        .flatMap(load -> load.errors().entrySet().stream())
                        .map(error -> String.format(
                                "- %s, %s, round %d: %d times: %s%n",
                                sample.measure(), sample.system(), sample.round(), error.getValue(), error.getKey())))
                .collect(Collectors.joining());
        return lines.isEmpty() ? "" : "\nErrors:\n\n" + lines;
    }

    private static String facts(Map<String, String> facts) {
        return facts.entrySet().stream()
                .map(fact -> "- " + fact.getKey() + ": " + fact.getValue() + "\n")
                .collect(Collectors.joining());
    }
}
