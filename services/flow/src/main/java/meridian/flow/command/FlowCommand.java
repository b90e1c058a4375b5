package meridian.flow.command;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import meridian.api.ResourceClient;
import meridian.command.ApiCall;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.command.RemoteCommand;
import meridian.command.Screen;
import meridian.command.Waiting;
import meridian.flow.FlowApi;
import meridian.flow.PipelineKind;
import picocli.CommandLine.Mixin;

/** What the subcommands of {@code meridian flow} share. */
abstract class FlowCommand extends RemoteCommand {
    /** The first check also starts Kafka. */
    private static final Duration PLANNING_TIMEOUT = Duration.ofMinutes(5);

    static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    static <Q, R> R send(ClusterConnection cluster, ApiCall<Q, R> call, Q request) {
        boolean plans = request instanceof FlowApi.Deploy
                || request instanceof FlowApi.Sample
                || request instanceof FlowApi.Packaging;
        return call.send(plans ? cluster.waiting(PLANNING_TIMEOUT) : cluster, request);
    }

    /** The option of commands that change a pipeline. */
    static final class Wait {
        private static final Duration PENDING_MAX = Duration.ofMinutes(1);

        @Mixin
        private final Waiting waiting = new Waiting();

        /** The error of this read must not suggest that the change has failed. */
        private static FlowApi.Status statusAfterChange(ClusterConnection cluster, String name, Screen screen) {
            try {
                return Waiting.poll(() -> new ResourceClient<>(PipelineKind.KIND, cluster).get(name), screen)
                        .observed();
            } catch (Failure e) {
                throw new Failure(
                        "Changed pipeline \"" + name + "\", but failed to read its status: run ./meridian flow show "
                                + name,
                        e);
            }
        }

        /** Waits until the pipeline runs, has ended or fails. */
        void forPipeline(ClusterConnection cluster, String name, Screen screen) {
            for (int pendingPolls = 0; !waiting.isSkipped(); LockSupport.parkNanos(POLL_INTERVAL.toNanos())) {
                FlowApi.Status status = statusAfterChange(cluster, name, screen);
                boolean waits = switch (status.state()) {
                    case PENDING -> ++pendingPolls < PENDING_MAX.dividedBy(POLL_INTERVAL);
                    case STARTING, STOPPING -> true;
                    case RUNNING -> status.batch();
                    case DEGRADED, RESTARTING, PAUSED, STOPPED, FINISHED, PACKAGED, FAILED -> false;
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
