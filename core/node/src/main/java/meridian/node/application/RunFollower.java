package meridian.node.application;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.command.ApiFailure;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.command.Screen;
import meridian.command.Text;
import meridian.command.Waiting;
import meridian.server.Refusal;

/** Shows the progress of a run of {@code apply} or {@code app delete}, in the command that has started it. */
public final class RunFollower {
    /** A plan may wait for another run, and start components. */
    public static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** A file that crashes its node must not be sent forever. */
    private static final int ATTEMPTS_MAX = 3;

    private final ClusterConnection cluster;
    private final Supplier<ApplicationApi.Started> start;
    private final Screen screen;
    private ApplicationApi.Started started;
    private int printed;

    /** @param start begins the run now, and another one if a restart of the node interrupts that */
    public RunFollower(ClusterConnection cluster, Supplier<ApplicationApi.Started> start, Screen screen) {
        this.cluster = cluster;
        this.start = start;
        this.screen = screen;
        this.started = start.get();
    }

    public String application() {
        return started.name();
    }

    /** Returns false if the user does not want to wait, and otherwise when the run has succeeded. */
    public boolean follow(Waiting waiting) {
        if (waiting.isSkipped()) {
            screen.print("Changing \"" + started.name() + "\". See the progress with: meridian app progress "
                    + started.name());
            return false;
        }
        ApplicationApi.Run end = awaitEnd(waiting);
        for (int attempt = 1; attempt < ATTEMPTS_MAX && end.wasInterrupted(); attempt++) {
            screen.remark(Text.printable(end.node()) + " has stopped during the run. Continuing.");
            started = Waiting.poll(start, screen);
            printed = 0;
            end = awaitEnd(waiting);
        }
        if (end.state() == ApplicationApi.State.FAILED) {
            throw new Failure(Text.printableLines(end.activity() + output()));
        }
        end.activity().lines().map(Text::printable).forEach(screen::print);
        return true;
    }

    private ApplicationApi.Run awaitEnd(Waiting waiting) {
        return waiting.follow(
                this::poll,
                run -> Optional.of(run.activity()).filter(_ -> run.state() == ApplicationApi.State.RUNNING),
                TIMEOUT,
                screen);
    }

    /** Returns the output that explains a failed release. The failure is reported even if that cannot be read. */
    private String output() {
        try {
            return ApplicationApi.RUN_OUTPUT.send(cluster, new ApplicationApi.RunId(started.name(), started.run()));
        } catch (Failure _) {
            return "";
        }
    }

    /** Prints the steps that have succeeded since the last poll. */
    private ApplicationApi.Run poll() {
        ApplicationApi.Run run = read();
        started.steps().subList(printed, run.done()).stream()
                .filter(step -> !step.isEmpty())
                .map(Text::printable)
                .forEach(screen::print);
        printed = run.done();
        return run;
    }

    private ApplicationApi.Run read() {
        try {
            return Stream.of(ApplicationApi.RUNS.send(cluster, started.name()))
                    .filter(each -> each.id().equals(started.run()))
                    .findFirst()
                    .orElseThrow(() -> new Failure("Later runs have replaced this one: compare the file with diff."));
        } catch (ApiFailure e) {
            if (!e.is(Refusal.Code.NOT_FOUND) || !started.deletes()) {
                throw e;
            }
            int steps = started.steps().size();
            return new ApplicationApi.Run(started.run(), "", ApplicationApi.State.SUCCEEDED, steps, steps, "");
        }
    }
}
