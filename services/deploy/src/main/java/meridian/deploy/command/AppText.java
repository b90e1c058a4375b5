package meridian.deploy.command;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Formats;
import meridian.command.Screen;
import meridian.command.Text;
import meridian.deploy.DeployApi;
import org.jspecify.annotations.Nullable;

/** Prints applications, releases and runs for people. */
final class AppText {
    private AppText() {}

    static String time(long unixMillis) {
        return Instant.ofEpochMilli(unixMillis).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    static String firstLine(String text) {
        return text.lines().findFirst().orElse("");
    }

    static String user(String name) {
        return name.isEmpty() ? "-" : name;
    }

    static List<?> row(DeployApi.ReleaseSummary release) {
        return List.of(
                release.number(),
                time(release.millis()),
                user(release.author()),
                release.cause(),
                release.state().label(),
                release.sources().values().stream()
                        .distinct()
                        .collect(Collectors.joining(" "))
                        .strip(),
                firstLine(release.message()));
    }

    static List<?> row(DeployApi.RunSummary run) {
        Long started = run.startedMillis();
        Long ended = run.endedMillis();
        return List.of(
                run.id(),
                run.trigger().label() + (run.attempt() > 1 ? " (attempt " + run.attempt() + ")" : ""),
                time(run.dueMillis()),
                run.node(),
                run.state().label(),
                started == null || ended == null ? "" : Formats.duration(ended - started),
                run.message());
    }

    static void release(DeployApi.ReleaseSummary release, Screen screen) {
        screen.table("RELEASE TIME AUTHOR CAUSE STATE", Stream.of(row(release).subList(0, 5)));
        Stream<String> sources = release.sources().entrySet().stream()
                .filter(each -> !each.getValue().isEmpty())
                .map(each -> each.getKey() + ": " + each.getValue());
        Stream.of(release.message().lines(), sources, release.differences().stream())
                .map(lines -> lines.map(Text::printable).collect(Collectors.joining("\n")))
                .filter(text -> !text.isEmpty())
                .forEach(text -> screen.print("\n" + text));
    }

    static void status(DeployApi.Status status, Screen screen) {
        String state = status.state() == DeployApi.State.EMPTY
                ? "has no services and no jobs"
                : "is " + status.state().label() + ", at release " + status.release();
        screen.print(Text.printable("Application \"" + status.name() + "\" " + state + ". " + status.reason())
                .strip());
        status.services().forEach(service -> service.urls().forEach(url -> screen.print(service.name() + ": " + url)));
        if (!status.services().isEmpty()) {
            screen.print("");
            screen.table(
                    "SERVICE REGION INSTANCE NODE RELEASE PHASE RESTARTS REQUESTS ERRORS LATENCY",
                    status.services().stream()
                            .flatMap(service ->
                                    service.regions().stream().flatMap(region -> rows(service.name(), region))));
        }
        List<DeployApi.VolumeStatus> volumes = Objects.requireNonNullElse(status.volumes(), List.of());
        if (!volumes.isEmpty()) {
            screen.print("");
            screen.table(
                    "VOLUME SERVICE NODE USED SIZE NOTE",
                    volumes.stream()
                            .map(volume -> List.of(
                                    volume.name(),
                                    volume.service(),
                                    volume.node(),
                                    bytes(volume.usedBytes()),
                                    bytes(volume.sizeBytes()),
                                    volume.note())));
        }
        if (!status.jobs().isEmpty()) {
            screen.print("");
            screen.table(
                    "JOB SCHEDULE NEXT LAST-RUN",
                    status.jobs().stream()
                            .map(job -> List.of(
                                    job.name(),
                                    job.schedule().isEmpty() ? "on demand" : job.schedule() + " " + job.timezone(),
                                    Optional.ofNullable(job.nextMillis())
                                            .map(AppText::time)
                                            .orElse(""),
                                    Optional.ofNullable(job.last())
                                            .map(run ->
                                                    run.id() + " " + run.state().label())
                                            .orElse(""))));
        }
    }

    private static String bytes(@Nullable Long count) {
        return count == null ? "" : Formats.bytes(count);
    }

    private static Stream<List<?>> rows(String service, DeployApi.RegionStatus region) {
        if (region.instances().isEmpty()) {
            return Stream.of(List.of(
                    service,
                    region.region(),
                    "-",
                    "",
                    "",
                    region.condition().state().label(),
                    "",
                    "",
                    "",
                    ""));
        }
        return region.instances().stream()
                .map(each -> List.of(
                        service,
                        region.region(),
                        each.status().id(),
                        each.status().node(),
                        Objects.toString(each.status().release(), ""),
                        each.status().phase().label(),
                        each.status().restarts(),
                        each.responses().count(),
                        each.responses().errors(),
                        each.responses().count() == 0
                                ? ""
                                : String.format(
                                        Locale.ROOT,
                                        "%.1f ms",
                                        1000
                                                * each.responses().latencySeconds()
                                                / each.responses().count())));
    }
}
