package meridian.deploy.command;

import java.util.List;
import java.util.concurrent.locks.LockSupport;
import meridian.command.ClusterConnection;
import meridian.command.Output;
import meridian.command.Text;
import meridian.deploy.DeployApi;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = "Prints the output of an application's instances and runs.",
        footer = {
            "",
            "Examples:",
            "  meridian app logs shop --follow",
            "  meridian app logs shop report --process report-7"
        })
final class LogsCommand extends AppCommands.OfApplication {
    @Parameters(index = "1", arity = "0..1", paramLabel = "SERVICE", description = "Only of this service or job.")
    private @Nullable String of;

    @Option(names = "--process", paramLabel = "ID", description = "Only of this instance or run.")
    private @Nullable String process;

    @Option(
            names = {"-n", "--lines"},
            paramLabel = "COUNT",
            description = "The newest lines to print (default: ${DEFAULT-VALUE}).")
    private int lines = 200;

    @Option(
            names = {"-f", "--follow"},
            description = "Keep printing new lines.")
    private boolean follows;

    @Mixin
    private final Output output = new Output(screen);

    private void print(String line) {
        output.next(() -> line, () -> screen.print(Text.printable(line)));
    }

    @Override
    protected void run(ClusterConnection cluster) {
        LogFollower follower = new LogFollower(since -> DeployApi.LOGS.send(
                cluster,
                new DeployApi.Tail(name, of, process, since, since == 0 ? Math.max(1, lines) : Integer.MAX_VALUE)));
        List<String> first = follower.next().stream().limit(Math.max(0, lines)).toList();
        if (follows) {
            first.forEach(this::print);
        } else {
            output.print(() -> first, () -> first.forEach(this::print));
        }
        while (follows && !screen.out().checkError() && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(LogFollower.INTERVAL.toNanos());
            follower.next().forEach(this::print);
        }
    }
}
