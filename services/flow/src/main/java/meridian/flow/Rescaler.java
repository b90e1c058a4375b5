package meridian.flow;

import static meridian.server.Refusal.Code.NOT_FOUND;
import static meridian.server.Refusal.Code.REFUSED;

import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.component.Pipelines;
import meridian.pipeline.Progress;
import meridian.server.Refusal;

/** Gives the autoscaler the load of pipelines, and changes their parallelism. */
record Rescaler(FlowState state, Statuses statuses) implements Pipelines {
    @Override
    public Pipelines.Utilization utilization(String pipeline) {
        FlowState.Deployed deployed = find(pipeline);
        FlowApi.Status status = statuses.withoutLastError(deployed).join();
        boolean running = status.state() == PipelineState.RUNNING || status.state() == PipelineState.DEGRADED;
        if (status.batch() || !(running || status.state() == PipelineState.STARTING)) {
            throw new Refusal(
                    REFUSED,
                    "Pipeline \"" + pipeline + "\" is "
                            + (status.batch() ? "a batch job" : status.state().label()) + ".");
        }
        return new Pipelines.Utilization(
                deployed.deployment().revision(),
                deployed.parallelism(),
                running,
                values(status, "", Progress.BUSY).max(),
                values(status, Progress.source(""), Progress.RATE).sum(),
                values(status, Progress.source(""), Progress.LAG).sum());
    }

    private static LongStream values(FlowApi.Status status, String partPrefix, String name) {
        return status.parts().stream()
                .filter(part -> part.id().startsWith(partPrefix))
                .flatMap(part -> Stream.ofNullable(part.values().get(name)))
                .mapToLong(Long::longValue);
    }

    @Override
    public void rescale(String pipeline, long revision, int parallelism) {
        Deployment current = find(pipeline).deployment();
        if (current.revision() == revision) {
            state.update(txn -> state.replace(txn, Optional.of(current), current.rescaled(parallelism)));
        }
    }

    private FlowState.Deployed find(String pipeline) {
        return state.find(pipeline)
                .orElseThrow(() -> new Refusal(NOT_FOUND, "There is no pipeline \"" + pipeline + "\"."));
    }
}
