package meridian.flow;

import java.time.Duration;
import java.util.Optional;
import meridian.cluster.Job;
import meridian.pipeline.Progress;
import meridian.server.ApplicationText;
import org.jspecify.annotations.Nullable;

/** Brings one pipeline on this node to the goal of its deployment. */
final class Runner implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    final WorkerLog log;
    private final String name;
    private final Resources resources;
    private final Workers workers;
    private final Job job;
    private volatile @Nullable Execution execution;
    private Progress lastProgress = Progress.NONE;

    /** @param revision the revision of the deployment that the report is about */
    record Report(long revision, PipelineState state, ApplicationText error, Progress progress) {
        static final Report NONE = withoutWorker(PipelineState.STARTING, "");

        static Report withoutWorker(PipelineState state, String reason) {
            return new Report(0, state, ApplicationText.of(reason), Progress.NONE);
        }
    }

    Runner(String name, Resources resources, Workers workers) {
        this.name = name;
        this.resources = resources;
        this.workers = workers;
        this.log = new WorkerLog(resources.node().environment().clock());
        this.job = resources.node().jobs().every("pipeline", INTERVAL, this::reconcile);
    }

    void trigger() {
        job.trigger();
    }

    private void reconcile() throws InterruptedException {
        FlowState state = resources.state();
        Optional<FlowState.Deployed> wanted = state.find(name)
                .filter(each -> state.settled(each).isEmpty()
                        && state.host(name)
                                .get()
                                .equals(Optional.of(
                                        resources.node().links().self().name())));
        Execution current = execution;
        ApplicationText stopError = ApplicationText.EMPTY;
        if (current != null && !wanted.map(FlowState.Deployed::deployment).equals(Optional.of(current.deployment()))) {
            if (wanted.isPresent()) {
                stopError = current.stop(wanted.get().deployment().goal() == Deployment.Goal.STOPPED);
            }
            lastProgress = current.report().progress();
            current.close();
            execution = null;
        }
        if (wanted.isEmpty() || execution != null) {
            return;
        }
        switch (wanted.get().deployment().goal()) {
            case RUNNING -> execution = new Execution(resources, workers, wanted.get(), log);
            case PACKAGED -> {}
            case PAUSED ->
                new Attempt(resources, workers, wanted.get())
                        .settle(PipelineState.PAUSED, lastProgress, ApplicationText.EMPTY);
            case STOPPED -> {
                Attempt last = new Attempt(resources, workers, wanted.get());
                String left = last.cleanUp();
                ApplicationText error = stopError.isEmpty()
                        ? ApplicationText.of(left)
                        : stopError.between("Its last results may not have been written: ", (". " + left).strip());
                last.settle(PipelineState.STOPPED, lastProgress, error);
            }
        }
    }

    /** Returns a report only while the pipeline has a worker, or is starting one. */
    Optional<Report> report() {
        return Optional.ofNullable(execution).map(Execution::report);
    }

    @Override
    public void close() {
        job.close();
        Optional.ofNullable(execution).ifPresent(Execution::close);
    }
}
