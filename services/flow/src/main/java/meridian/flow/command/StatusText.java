package meridian.flow.command;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.command.Screen;
import meridian.command.Text;
import meridian.flow.FlowApi;
import meridian.flow.PipelineState;
import meridian.pipeline.Progress;

/** Prints checks and statuses. */
final class StatusText {
    private StatusText() {}

    static String time(long millis) {
        return Instant.ofEpochSecond(millis / 1000).toString();
    }

    static String headline(FlowApi.Status status) {
        return "Pipeline \"" + status.name() + "\" "
                + switch (status.state()) {
                    case FINISHED, FAILED -> "has " + status.state().label();
                    case PENDING, PAUSED, STOPPED, PACKAGED ->
                        "is " + status.state().label();
                    case STARTING, RUNNING, DEGRADED, RESTARTING, STOPPING ->
                        "is " + status.state().label() + " on " + status.node();
                }
                + ".";
    }

    static String reason(FlowApi.Status status) {
        return Text.printable(
                status.state() != PipelineState.DEGRADED || !status.reason().isEmpty()
                        ? status.reason()
                        : status.parts().stream()
                                .flatMap(part -> Stream.ofNullable(part.error())
                                        .filter(FlowApi.PartError::current)
                                        .map(error -> part.id() + ": " + error.message()))
                                .collect(Collectors.joining("; ")));
    }

    static void print(FlowApi.Checked checked, Screen screen) {
        screen.table(
                "PART GUARANTEE DETAILS",
                checked.parts().stream()
                        .map(part -> List.of(
                                part.id(),
                                part.guarantee(),
                                part.description().isEmpty()
                                        ? String.join(", ", part.columns().keySet())
                                        : part.description())));
        if (checked.continues() && checked.lost().isEmpty()) {
            screen.print("All state is kept.");
        }
        checked.lost().forEach(state -> screen.print("State is lost: " + Text.printable(state)));
        checked.added().forEach(state -> screen.print("State begins empty: " + Text.printable(state)));
    }

    static void print(FlowApi.Status status, Screen screen) {
        screen.print((headline(status) + " " + reason(status)).strip());
        screen.table(Stream.of(
                        List.of(
                                "version",
                                status.version() + (status.owner().isEmpty() ? "" : ", owned by " + status.owner())),
                        List.of("id", status.id()),
                        List.of("Flink cluster", status.cluster()),
                        List.of(
                                "last checkpoint",
                                status.checkpointMillis() == 0 ? "none" : time(status.checkpointMillis())),
                        List.of("next run", status.nextRunMillis() == 0 ? "" : time(status.nextRunMillis())),
                        List.of(
                                "last error",
                                status.lastError().isEmpty()
                                        ? ""
                                        : time(status.lastErrorMillis()) + " " + status.lastError()))
                .filter(row -> !row.getLast().isEmpty())
                .toList());
        screen.print("");
        screen.table(
                "PART RECORDS RATE LAG WATERMARK BACK-PRESSURE GUARANTEE",
                status.parts().stream()
                        .filter(part -> !part.guarantee().isEmpty())
                        .map(part -> List.of(
                                part.id(),
                                value(part, Progress.RECORDS, Object::toString),
                                value(part, Progress.RATE, rate -> rate + "/s"),
                                value(part, Progress.LAG, Object::toString),
                                value(part, Progress.WATERMARK, StatusText::time),
                                value(part, Progress.BACK_PRESSURE, percent -> percent + " %"),
                                part.guarantee())));
        for (FlowApi.Part part : status.parts()) {
            part.values().forEach((name, count) -> {
                if (count > 0
                        && (name.startsWith(Progress.REJECTED)
                                || name.equals(Progress.LATE)
                                || name.equals(Progress.DUPLICATES))) {
                    screen.print(Text.printable(part.id() + ": " + count + " "
                            + name.replaceFirst("^" + Progress.REJECTED, "rejected by rule: ")));
                }
            });
            if (part.error() != null) {
                screen.print(Text.printable(part.id() + ": last error at "
                        + time(part.error().millis()) + ": " + part.error().message()));
            }
        }
    }

    private static String value(FlowApi.Part part, String name, Function<Long, String> format) {
        return Optional.ofNullable(part.values().get(name)).map(format).orElse("-");
    }

    static List<?> row(FlowApi.Status status) {
        return List.of(
                status.name(),
                status.state().label(),
                status.version(),
                status.node(),
                status.owner(),
                status.id(),
                reason(status));
    }
}
