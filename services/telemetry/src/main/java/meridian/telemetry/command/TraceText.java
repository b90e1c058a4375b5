package meridian.telemetry.command;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.base.Formats;
import meridian.command.Screen;
import meridian.telemetry.api.Results;

/** Formats traces, times and numbers for a terminal. */
final class TraceText {
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter();
    private static final int BAR_WIDTH = 24;
    private static final int INDENT_MAX = 60;

    private final Map<String, List<Results.Span>> children;
    private final Set<Results.Span> printed = new HashSet<>();
    private final List<List<?>> rows = new ArrayList<>();
    private final long startMicros;
    private final double totalMillis;

    private TraceText(List<Results.Span> spans) {
        children = spans.stream().collect(Collectors.groupingBy(Results.Span::parentSpanId));
        startMicros = spans.getFirst().startMicros();
        totalMillis = spans.stream()
                .mapToDouble(span -> offsetOf(span) + span.durationMillis())
                .max()
                .orElseThrow();
    }

    /** Prints a tree. A span whose parent is missing is a root, and so is the first span of a cycle. */
    static void print(Results.Trace trace, Screen screen) {
        TraceText tree = new TraceText(trace.spans());
        Set<String> ids = trace.spans().stream().map(Results.Span::spanId).collect(Collectors.toSet());
        trace.spans().stream()
                .sorted(Comparator.comparing(span -> ids.contains(span.parentSpanId())))
                .forEach(span -> tree.add(span, "", ""));
        screen.print("%s, %s, %s"
                .formatted(
                        time(tree.startMicros / 1000),
                        duration(tree.totalMillis),
                        Formats.count(trace.spans().size(), "span")));
        screen.table("SPAN SERVICE REGION DURATION TIMELINE STATUS", tree.rows.stream());
        if (trace.truncated()) {
            screen.remark("The trace has more spans, which `meridian query` can read.");
        }
    }

    private double offsetOf(Results.Span span) {
        return (span.startMicros() - startMicros) / 1000.0;
    }

    private void add(Results.Span span, String branch, String indent) {
        if (printed.add(span)) {
            int from = Math.clamp((int) (BAR_WIDTH * offsetOf(span) / totalMillis), 0, BAR_WIDTH - 1);
            int width = Math.clamp(Math.round(BAR_WIDTH * span.durationMillis() / totalMillis), 1, BAR_WIDTH - from);
            rows.add(List.of(
                    branch + span.name(),
                    span.origin().service(),
                    span.origin().region(),
                    duration(span.durationMillis()),
                    "·".repeat(from) + "█".repeat(width) + "·".repeat(BAR_WIDTH - from - width),
                    status(span)));
            List<Results.Span> below = children.getOrDefault(span.spanId(), List.of());
            for (Results.Span child : below) {
                boolean isLast = child.equals(below.getLast());
                add(
                        child,
                        indent + (isLast ? "└ " : "├ "),
                        indent.length() >= INDENT_MAX ? indent : indent + (isLast ? "  " : "│ "));
            }
        }
    }

    static String status(Results.Span span) {
        return span.failed() ? ("error " + span.statusMessage()).strip() : "";
    }

    static String time(long unixMillis) {
        return unixMillis == 0 ? "" : TIME.format(Instant.ofEpochMilli(unixMillis));
    }

    static String duration(double millis) {
        return millis < 1000 ? Formats.number(millis) + " ms" : Formats.number(millis / 1000) + " s";
    }
}
