package meridian.deploy.command;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.api.ResourceCommands;
import meridian.api.TokenApi;
import meridian.base.Formats;
import meridian.cluster.ResourceId;
import meridian.command.ApiCommand;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.command.Confirmation;
import meridian.command.DurationConverter;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.command.RemoteCommand;
import meridian.command.Screen;
import meridian.command.Text;
import meridian.command.Waiting;
import meridian.deploy.DeployApi;
import meridian.deploy.StatusReader;
import meridian.deploy.spec.QuotaKind;
import meridian.deploy.state.Release;
import meridian.node.application.ApplicationApi;
import meridian.node.application.RunFollower;
import meridian.server.config.Kind;
import meridian.telemetry.command.TelemetryCommands;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code meridian app}. */
public final class AppCommands {
    private AppCommands() {}

    public static CommandEntry group() {
        return CommandEntry.group(
                "app",
                "Shows and operates applications.",
                () -> Stream.concat(own().stream(), TelemetryCommands.all().stream())
                        .toList());
    }

    private static List<CommandEntry> own() {
        return List.of(
                CommandEntry.of("list", () -> new ListAll()),
                ApiCommand.read("show", DeployApi.STATUS, "app show shop", AppText::status),
                CommandEntry.of("logs", () -> new LogsCommand()),
                ApiCommand.table(
                        "releases",
                        DeployApi.RELEASES,
                        "app releases shop",
                        "RELEASE TIME AUTHOR CAUSE STATE BUILDS MESSAGE",
                        AppText::row),
                ApiCommand.read("release", DeployApi.RELEASE, "app release shop 7", AppText::release),
                CommandEntry.of("rollback", () -> new Rollback()),
                CommandEntry.of("restart", () -> new Restart()),
                CommandEntry.of("run", () -> new RunCommand()),
                CommandEntry.of("exec", () -> new ExecCommand()),
                CommandEntry.of("forward", () -> new ForwardCommand()),
                ApiCommand.table(
                        "runs",
                        DeployApi.RUNS,
                        "app runs shop\napp runs shop --job report",
                        "RUN TRIGGER DUE NODE STATE DURATION MESSAGE",
                        AppText::row),
                ApiCommand.change(
                        "cancel",
                        DeployApi.CANCEL,
                        "app cancel shop report-7",
                        run -> "Stopping run \"" + run.run() + "\"."),
                ApiCommand.table(
                        "progress",
                        ApplicationApi.RUNS,
                        "app progress shop",
                        "NODE STATE STEPS ACTIVITY",
                        run -> List.of(
                                run.node(),
                                Kind.written(run.state()),
                                run.done() + " of " + run.steps(),
                                AppText.firstLine(run.activity()))),
                CommandEntry.group(
                        "quota",
                        "Manages what applications may use of the nodes.",
                        () -> new ResourceCommands<>(QuotaKind.KIND, "app quota", "shop")
                                .examples("create", "--memory 8GiB")
                                .examples("set", "--temporary-files 10GiB")
                                .with()),
                CommandEntry.group(
                        "volume", "Moves and deletes volumes. `app show` lists them.", AppCommands::forVolumes),
                CommandEntry.of("token", () -> new Token()),
                CommandEntry.of("delete", () -> new Delete()),
                ApiCommand.table(
                        "deleted",
                        ApplicationApi.DELETED,
                        "app deleted",
                        "NAME KEPT-UNTIL",
                        each -> List.of(each.name(), Formats.minute(each.untilMillis()))),
                CommandEntry.of("undelete", () -> new Undelete()));
    }

    private static List<CommandEntry> forVolumes() {
        return List.of(
                ApiCommand.change(
                        "move",
                        DeployApi.MOVE_VOLUME,
                        "app volume move git data n2",
                        move -> "Moving volume \"" + move.volume() + "\" to " + move.node()
                                + ". See it with: meridian app show " + move.name()),
                ApiCommand.change(
                        "detach",
                        DeployApi.DETACH_VOLUME,
                        "app volume detach git data",
                        id -> "Detaching volume \"" + id.volume()
                                + "\". Restore it with: meridian backup restore-item volume " + id.name() + "."
                                + id.volume()),
                ApiCommand.delete(
                        "delete",
                        DeployApi.DELETE_VOLUME,
                        "app volume delete git data",
                        id -> "volume \"" + id.volume() + "\" of \"" + id.name() + "\""),
                ApiCommand.change(
                        "undelete",
                        DeployApi.UNDELETE_VOLUME,
                        "app volume undelete git data",
                        id -> "Volume \"" + id.volume() + "\" has its files again."),
                ApiCommand.delete(
                        "prune",
                        DeployApi.PRUNE_VOLUMES,
                        "app volume prune git",
                        name -> "the volumes of \"" + name + "\" that were deleted or set aside"));
    }

    /** Shows the progress of a release, and returns it when it has ended. */
    static DeployApi.ReleaseSummary await(
            ClusterConnection cluster, String application, int number, Waiting waiting, Screen screen) {
        return waiting.follow(
                () -> DeployApi.RELEASE.send(cluster, new DeployApi.ReleaseNumber(application, number)),
                release -> Optional.of(
                                release.message().isEmpty() ? "" : "Release " + number + ": " + release.message() + ".")
                        .filter(_ -> release.state() == Release.State.DEPLOYING),
                RunFollower.TIMEOUT,
                screen);
    }

    /** Prints the outcome of a release, or throws it if that is a failure. */
    static void report(String application, DeployApi.ReleaseSummary release, Screen screen) {
        String outcome = Text.printableLines(
                StatusReader.outcomeOf(application, release.number(), release.state(), release.message()));
        switch (release.state()) {
            case DEPLOYING ->
                screen.print("Release " + release.number() + " is in progress. See it with: meridian app show "
                        + application);
            case SUCCEEDED -> screen.print(outcome);
            case FAILED -> throw new Failure(outcome);
        }
    }

    /** The base class of commands whose first argument is an application. */
    abstract static class OfApplication extends RemoteCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "The application.")
        String name = "";
    }

    @Command(
            description = "Lists the applications.",
            footer = {"", "Examples:", "  meridian app list"})
    private static final class ListAll extends RemoteCommand {
        @Mixin
        private final Output output = new Output(screen);

        private record Row(
                String name, String home, String survive, Set<ResourceId> resources, DeployApi.Status status) {}

        @Override
        protected void run(ClusterConnection cluster) {
            List<Row> rows = Stream.of(ApplicationApi.LIST.send(cluster))
                    .sorted(Comparator.comparing(ApplicationApi.Application::name))
                    .map(each -> new Row(
                            each.name(),
                            each.home(),
                            each.survive(),
                            each.resources(),
                            DeployApi.STATUS.send(cluster, each.name())))
                    .toList();
            output.table(
                    "NAME HOME SURVIVES RELEASE STATE REASON",
                    rows,
                    row -> List.of(
                            row.name,
                            row.home,
                            row.survive,
                            row.status.release(),
                            row.status.state().label(),
                            row.status.reason()));
        }
    }

    @Command(
            description = "Returns to the services and jobs of an earlier release.",
            footer = {
                "",
                "During a rollout it rolls that one back. It undoes no migration, no change of a",
                "secret, and no change of another resource.",
                "",
                "Examples:",
                "  meridian app rollback shop",
                "  meridian app rollback shop --to 5"
            })
    private static final class Rollback extends OfApplication {
        @Option(
                names = "--to",
                paramLabel = "RELEASE",
                description = "Default: the last one with other services or jobs.")
        private @Nullable Integer to;

        @Mixin
        private final Waiting waiting = new Waiting();

        @Override
        protected void run(ClusterConnection cluster) {
            int newest = Stream.of(DeployApi.RELEASES.send(cluster, name))
                    .mapToInt(DeployApi.ReleaseSummary::number)
                    .max()
                    .orElse(0);
            DeployApi.ReleaseSummary end = await(
                    cluster, name, DeployApi.ROLLBACK.send(cluster, new DeployApi.Rollback(name, to)), waiting, screen);
            if (end.number() == newest && end.state() == Release.State.FAILED) {
                screen.print("Release " + newest + " of \"" + name + "\" was rolled back.");
            } else {
                report(name, end, screen);
            }
        }
    }

    @Command(
            description = "Replaces the instances in turn, or starts a restored application.",
            footer = {"", "Examples:", "  meridian app restart shop", "  meridian app restart shop web"})
    private static final class Restart extends OfApplication {
        @Parameters(index = "1", arity = "0..1", paramLabel = "SERVICE", description = "Only this service.")
        private @Nullable String service;

        @Mixin
        private final Waiting waiting = new Waiting();

        @Override
        protected void run(ClusterConnection cluster) {
            report(
                    name,
                    await(
                            cluster,
                            name,
                            DeployApi.RESTART.send(cluster, new DeployApi.Restart(name, service)),
                            waiting,
                            screen),
                    screen);
        }
    }

    @Command(
            description = "Prints a new token that can deploy one application, and nothing else.",
            footer = {"", "Examples:", "  meridian app token shop --ttl 365d"})
    private static final class Token extends OfApplication {
        @Option(
                names = "--ttl",
                paramLabel = "TIME",
                description = "Its time to live (default: ${DEFAULT-VALUE}).",
                defaultValue = "90d")
        private String timeToLive = "";

        @Override
        protected void run(ClusterConnection cluster) {
            Duration life = duration("--ttl", timeToLive);
            ApplicationApi.Account account = ApplicationApi.DEPLOYER.send(cluster, name);
            screen.print(
                    TokenApi.create(cluster, account.user(), "deploy", life).secret());
            if (!account.accessControl()) {
                screen.remark("Access control is off, so the token works only once it is on.");
            }
        }
    }

    static Duration duration(String option, String text) {
        return DurationConverter.parse(text)
                .filter(Duration::isPositive)
                .orElseThrow(() -> new Failure(option + " '" + text + "' is not a duration such as 30m, 12h or 90d."));
    }

    @Command(
            description = "Deletes an application with its resources, secrets, builds and users.",
            footer = {
                "",
                "Without an option, `app undelete` brings it back within a week.",
                "",
                "Examples:",
                "  meridian app delete shop",
                "  meridian app delete shop --purge",
                "  meridian app delete shop --keep-data"
            })
    private static final class Delete extends OfApplication {
        @Option(
                names = "--keep-data",
                description =
                        "Keep its databases, private cache, volumes, spaces, topics, queues, buckets and pipelines.")
        private boolean keepData;

        @Option(names = "--purge", description = "Erase it now, also if it was deleted before.")
        private boolean purge;

        @Mixin
        private final Confirmation confirmation = new Confirmation();

        @Mixin
        private final Waiting waiting = new Waiting();

        @Override
        protected void run(ClusterConnection cluster) {
            confirmation.require("application \"" + name + "\" and its " + (keepData ? "secrets" : "data"));
            Supplier<ApplicationApi.Started> start = () -> ApplicationApi.DELETE.send(
                    cluster.waiting(RunFollower.TIMEOUT), new ApplicationApi.Delete(name, keepData, purge));
            if (new RunFollower(cluster, start, screen).follow(waiting)) {
                screen.print("Deleted application \"" + name + "\".");
            }
        }
    }

    @Command(
            description = "Brings back a deleted application, with its data and secrets. Its tokens stay revoked.",
            footer = {"", "Examples:", "  meridian app undelete shop"})
    private static final class Undelete extends OfApplication {
        @Mixin
        private final Waiting waiting = new Waiting();

        @Override
        protected void run(ClusterConnection cluster) {
            if (new RunFollower(
                            cluster,
                            () -> ApplicationApi.UNDELETE.send(cluster.waiting(RunFollower.TIMEOUT), name),
                            screen)
                    .follow(waiting)) {
                screen.print("Application \"" + name + "\" is back.");
            }
        }
    }
}
