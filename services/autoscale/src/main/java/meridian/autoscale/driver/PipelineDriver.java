package meridian.autoscale.driver;

import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import meridian.autoscale.spec.Workload;
import meridian.component.Pipelines;

/** Changes a pipeline's parallelism. As in Flink's autoscaler, it must handle its rate plus its lag over the catch-up time. */
public final class PipelineDriver implements Driver {
    private final Workload.Pipeline workload;
    private final Pipelines pipelines;
    private long revision;
    private int parallelism;

    public PipelineDriver(Workload.Pipeline workload, Pipelines pipelines) {
        this.workload = workload;
        this.pipelines = pipelines;
    }

    @Override
    public Observation observe() {
        Pipelines.Utilization now = pipelines.utilization(workload.name());
        revision = now.revision();
        parallelism = now.parallelism();
        double catchUp =
                now.rate() <= 0 ? 0 : now.lag() * 1e3 / workload.catchUp().toMillis() / now.rate();
        OptionalDouble needed = now.busyPercent().stream()
                .mapToDouble(busy -> (1 + catchUp) * busy * parallelism)
                .findFirst();
        return new Observation(parallelism, now.running() ? parallelism : 0, needed, Optional.empty(), List.of());
    }

    @Override
    public void apply(int size, Fence fence) {
        if (size != parallelism) {
            fence.pass();
            pipelines.rescale(workload.name(), revision, size);
        }
    }
}
