package meridian.flow.command;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import meridian.base.Bytes;
import meridian.command.ClusterConnection;
import meridian.command.CommandContext;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.command.Remote;
import meridian.command.Screen;
import meridian.flow.FlowApi;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What the subcommands of {@code meridian flow} share. */
abstract class FlowCommand implements Callable<Integer> {
    /** The first check also starts Kafka. */
    private static final Duration PLANNING_TIMEOUT = Duration.ofMinutes(5);

    static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    final CommandContext context;
    final Screen screen;

    @Mixin
    private final Remote remote;

    FlowCommand(CommandContext context) {
        this.context = context;
        this.screen = context.screen();
        this.remote = context.remote();
    }

    abstract void run(ClusterConnection cluster);

    @Override
    public Integer call() {
        return remote.with(cluster -> {
            run(cluster);
            return ExitCode.OK;
        });
    }

    static <Q, R> R send(ClusterConnection cluster, FlowApi.Call<Q, R> call, Q request) {
        boolean plans = request instanceof FlowApi.Deploy || request instanceof FlowApi.Sample;
        try {
            return FlowApi.JSON.convertValue(
                    (plans ? new ClusterConnection(cluster.channel(), PLANNING_TIMEOUT) : cluster)
                            .run(call.operation(), FlowApi.JSON.valueToTree(request)),
                    call.response());
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.FAILED_PRECONDITION) {
                throw new Failure(
                        StatusText.printable(String.valueOf(e.getStatus().getDescription())), e);
            }
            throw e;
        }
    }

    String read(Path file) {
        try {
            return Bytes.wrap(
                            file.toString().equals("-")
                                    ? context.input().readAllBytes()
                                    : context.disk().read(file))
                    .toUtf8();
        } catch (IOException | UncheckedIOException e) {
            throw new Failure("Failed to read " + file + ".", e);
        }
    }

    /** The option of commands that change a pipeline. */
    static final class Wait {
        private static final Duration PENDING_MAX = Duration.ofMinutes(1);

        @Option(names = "--detach", description = "Do not wait until the change has taken effect.")
        private boolean detach;

        /** Waits until the pipeline runs, has ended or fails. */
        void forPipeline(ClusterConnection cluster, String name, Screen screen) {
            for (int pendingPolls = 0; !detach; LockSupport.parkNanos(POLL_INTERVAL.toNanos())) {
                FlowApi.Status status = send(cluster, FlowApi.STATUS, name);
                boolean waits =
                        switch (status.state()) {
                            case PENDING -> ++pendingPolls < PENDING_MAX.dividedBy(POLL_INTERVAL);
                            case STARTING, STOPPING -> true;
                            case RUNNING -> status.batch();
                            case DEGRADED, RESTARTING, PAUSED, STOPPED, FINISHED, FAILED -> false;
                        };
                if (!waits && !StatusText.reason(status).isEmpty()) {
                    throw new Failure(StatusText.headline(status) + " " + StatusText.reason(status));
                }
                if (!waits) {
                    screen.print(StatusText.headline(status));
                    return;
                }
            }
        }
    }
}
