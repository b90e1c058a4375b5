package meridian.cli.application;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.cli.ConfigProblems;
import meridian.command.ApiCall;
import meridian.command.ApiFailure;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.command.InputFile;
import meridian.command.RemoteCommand;
import meridian.command.Text;
import meridian.command.Waiting;
import meridian.node.application.ApplicationApi;
import meridian.server.config.InvalidConfigException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        description = "Creates or updates an application's resources from one file.",
        footer = {
            "",
            "The cluster continues if this command ends.",
            "",
            "Examples:",
            "  meridian apply -f shop.yaml",
            "  meridian apply shop.yaml --delete-data"
        })
public final class ApplyCommand extends RemoteCommand {
    /** A plan may wait for another run, and start components. */
    static final Duration PLAN_TIMEOUT = Duration.ofMinutes(10);

    @Mixin
    private final InputFile file = new InputFile();

    @Option(names = "--delete-data", description = "Also delete resources with data that the file no longer has.")
    private boolean deleteData;

    @Option(names = "--overwrite", description = "Also adopt existing resources whose settings differ from the file.")
    private boolean overwrite;

    @Option(names = "--dev", description = "Ignore the file's placement, for the node of `meridian dev`.")
    private boolean singleNode;

    @Mixin
    private final Waiting waiting = new Waiting();

    private int printed;

    /** Sends a request about a file, and reports the file's problems with its name. */
    static <Q, R> R send(ClusterConnection cluster, ApiCall<Q, R> call, Q request, Path file) {
        try {
            return call.send(cluster.waiting(PLAN_TIMEOUT), request);
        } catch (ApiFailure e) {
            if (e.error().problems().isEmpty()) {
                throw e;
            }
            String problems = ConfigProblems.describe(
                    file, new InvalidConfigException(e.error().problems()));
            throw new Failure(Text.printableLines(problems) + "\nNothing was changed.", e);
        }
    }

    @Override
    protected void run(ClusterConnection cluster) {
        ApplicationApi.Apply request = new ApplicationApi.Apply(read(file.path()), deleteData, overwrite, singleNode);
        ApplicationApi.Started started = send(cluster, ApplicationApi.APPLY, request, file.path());
        if (waiting.isSkipped()) {
            screen.print(
                    "Applying \"" + started.name() + "\". See its progress with: meridian app runs " + started.name());
            return;
        }
        ApplicationApi.Run end = waiting.follow(
                () -> poll(cluster, started),
                run -> Optional.of(run.activity()).filter(_ -> run.state() == ApplicationApi.State.RUNNING),
                PLAN_TIMEOUT,
                screen);
        if (end.state() == ApplicationApi.State.FAILED) {
            throw new Failure(Text.printableLines(end.activity()));
        }
        screen.print("Application \"" + started.name() + "\" is up to date.");
    }

    /** Prints the steps that have succeeded since the last poll. */
    private ApplicationApi.Run poll(ClusterConnection cluster, ApplicationApi.Started started) {
        ApplicationApi.Run run = Stream.of(ApplicationApi.RUNS.send(cluster, started.name()))
                .filter(each -> each.id().equals(started.run()))
                .findFirst()
                .orElseThrow(() -> new Failure("Later runs have replaced this one: compare the file with diff."));
        started.steps().subList(printed, run.done()).stream()
                .map(Text::printable)
                .forEach(screen::print);
        printed = run.done();
        return run;
    }
}
