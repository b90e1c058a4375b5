package meridian.deploy.command;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import meridian.command.ApiFailure;
import meridian.command.ClusterCommand;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.command.Text;
import meridian.command.Waiting;
import meridian.deploy.DeployApi;
import meridian.deploy.StreamApi;
import meridian.deploy.state.Run;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = "Runs a job now, or a command with the files and variables of a service or a job.",
        footer = {
            "",
            "It prints the output, and exits with the run's exit code. Without -i the run has",
            "no input, and continues if this command ends.",
            "",
            "Examples:",
            "  meridian app run shop report",
            "  meridian app run shop web -- python3 manage.py check",
            "  meridian app run shop web -i -- python3 manage.py shell"
        })
final class RunCommand extends ClusterCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "NAME", description = "The application.")
    private String name = "";

    @Parameters(index = "1", paramLabel = "JOB", description = "The job or the service.")
    private String job = "";

    @Parameters(index = "2..*", paramLabel = "COMMAND", description = "The command, after -- (default: the job's).")
    private List<String> command = List.of();

    @Option(names = "--stop-after", paramLabel = "TIME", description = "Its timeout (default: the job's, or an hour).")
    private @Nullable String timeout;

    @Option(
            names = {"-i", "--interactive"},
            description =
                    "Give it this command's input and terminal. Its output is not logged, and it ends with this command.")
    private boolean interactive;

    @Mixin
    private final Waiting waiting = new Waiting();

    @Override
    public Integer call() {
        Long seconds = timeout == null
                ? null
                : AppCommands.duration("--stop-after", timeout).toSeconds();
        if (interactive && waiting.isSkipped()) {
            throw new Failure("An interactive run ends with this command, which must therefore wait.");
        }
        return remote.with(cluster -> {
            DeployApi.RunSummary run =
                    DeployApi.RUN.send(cluster, new DeployApi.NewRun(name, job, command, seconds, interactive));
            if (interactive) {
                return new RemoteProgram(new RemoteStream(cluster, name, attach(cluster, run)), context).run();
            }
            if (waiting.isSkipped()) {
                screen.print("Started run \"" + run.id() + "\".");
                return ExitCode.OK;
            }
            screen.remark("Started run \"" + run.id() + "\".");
            return follow(cluster, run);
        });
    }

    /** Waits until the run has started. It fails by itself if that takes too long. */
    private String attach(ClusterConnection cluster, DeployApi.RunSummary run) {
        while (true) {
            LockSupport.parkNanos(LogFollower.INTERVAL.toNanos());
            try {
                return StreamApi.ATTACH.send(cluster, new DeployApi.RunId(name, run.id()));
            } catch (ApiFailure e) {
                if (!e.is(Refusal.Code.UNAVAILABLE)) {
                    throw e;
                }
            }
        }
    }

    private int follow(ClusterConnection cluster, DeployApi.RunSummary started) {
        LogFollower output = new LogFollower(since ->
                DeployApi.LOGS.send(cluster, new DeployApi.Tail(name, job, started.id(), since, Integer.MAX_VALUE)));
        DeployApi.RunSummary run = started;
        // The last lines may reach the log after the run has ended, so it is read until it has no more.
        for (List<String> lines = List.of(); run.state().isActive() || !lines.isEmpty(); ) {
            LockSupport.parkNanos(LogFollower.INTERVAL.toNanos());
            run = Stream.of(Waiting.poll(
                            () -> DeployApi.RUNS.send(cluster, new DeployApi.RunFilter(name, job)), screen))
                    .filter(each -> each.id().equals(started.id()))
                    .findFirst()
                    .orElseThrow(() -> new Failure("Later runs have replaced this one in the history."));
            lines = Waiting.poll(output::next, screen);
            lines.stream()
                    .map(line -> line.replaceFirst("\\S+ \\S+ ?", ""))
                    .filter(line -> !line.matches("-- (started with pid|its process exited with code) \\d+"))
                    .map(Text::printable)
                    .forEach(screen::print);
        }
        if (run.state() != Run.State.SUCCEEDED) {
            screen.remark(Text.printable(
                    "Run \"" + run.id() + "\" has ended as " + run.state().label() + ": " + run.message() + "."));
        }
        return Objects.requireNonNullElse(run.exitCode(), ExitCode.SOFTWARE);
    }
}
