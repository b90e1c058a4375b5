package meridian.autoscale.command;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.autoscale.ScaleApi;
import meridian.autoscale.policy.Reading;
import meridian.command.Screen;
import meridian.command.Text;

/** Prints targets as tables. */
record StatusText(Screen screen) {
    private static final int DECISIONS_SHOWN = 10;

    void list(Stream<ScaleApi.Status> all) {
        screen.table(
                "NAME REGION DRIVER LIMITS DESIRED READY STATE REASON",
                all.map(each -> List.of(
                        each.name(),
                        each.region(),
                        each.driver(),
                        each.min() + "-" + each.max(),
                        Objects.toString(each.desired(), "-"),
                        Objects.toString(each.ready(), "-"),
                        each.state().label(),
                        each.reason())));
    }

    void show(ScaleApi.Details details) {
        ScaleApi.Live live = details.live();
        list(Stream.of(details.status()));
        screen.print("");
        fact("Controller", details.status().controller());
        fact("Owner", details.owner());
        fact("Forecast", live.forecast());
        section(
                "SIGNAL VALUE TARGET DEMAND ERROR",
                live.readings(),
                each -> List.of(
                        each.signal(),
                        Optional.ofNullable(each.value()).map(Reading::format).orElse("-"),
                        Reading.format(each.target()),
                        Reading.format(each.demand()),
                        each.error()));
        section(
                "INSTANCE NODE PHASE PORT PID RESTARTS",
                live.instances(),
                each -> List.of(
                        each.id(),
                        each.node(),
                        each.phase().label(),
                        each.port() == 0 ? "-" : each.port(),
                        each.pid() == 0 ? "-" : each.pid(),
                        each.restarts()));
        section(
                "TIME FROM TO REASON",
                details.decisions().stream().limit(DECISIONS_SHOWN).toList(),
                each -> List.of(Instant.ofEpochSecond(each.millis() / 1000), each.from(), each.to(), each.reason()));
        screen.print("");
    }

    private void fact(String name, String value) {
        if (!value.isEmpty()) {
            screen.print(name + ": " + Text.printable(value));
        }
    }

    private <T> void section(String header, List<T> rows, Function<T, List<?>> cells) {
        if (!rows.isEmpty()) {
            screen.print("");
            screen.table(header, rows.stream().map(cells));
        }
    }
}
