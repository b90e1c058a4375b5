package meridian.flow;

import static meridian.server.Refusal.Code.BUSY;
import static meridian.server.Refusal.Code.REFUSED;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.cluster.JsonRow;
import meridian.cluster.SystemState;
import meridian.cluster.Table;
import meridian.pipeline.Connection;
import meridian.pipeline.Output;
import meridian.pipeline.Pipeline;
import meridian.pipeline.PipelineFile;
import meridian.pipeline.Progress;
import meridian.pipeline.Sink;
import meridian.pipeline.WorkerApi;
import meridian.server.Refusal;

/**
 * The component's rows in the system state. Reads are from the local replica. For the errors in them see {@link
 * StoredErrors}.
 */
final class FlowState {
    static final String PIPELINES = "pipelines/";
    static final String RUNS = "runs/";
    static final String HOSTS = RUNS + "hosts/";
    private static final String CONNECTIONS = "connections/";

    private final SystemState state;
    /** The current version of each pipeline, by name. */
    private final Map<String, Deployed> parsed = new ConcurrentHashMap<>();

    record Deployed(Deployment deployment, Version version, Pipeline pipeline) {
        String name() {
            return deployment.name();
        }

        int parallelism() {
            return deployment.parallelism() > 0 ? deployment.parallelism() : pipeline.parallelism();
        }
    }

    /** The newest attempt. Only its writes are accepted. */
    record Fence(String pipeline, long attempt, long epoch, long generation) {}

    /** The end of the work for one revision of the deployment. */
    record Settled(long revision, PipelineState state, long millis, Totals progress, String error) {}

    /** The last {@link Progress} of a settled pipeline. */
    record Totals(boolean running, Map<String, Map<String, Long>> values, Map<String, FlowApi.PartError> errors) {
        static final Totals NONE = new Totals(false, Map.of(), Map.of());
    }

    record LastError(String message, long millis) {}

    FlowState(SystemState state) {
        this.state = state;
    }

    JsonRow<Deployment> deployment(String name) {
        return new JsonRow<>(state, PIPELINES + name, Deployment.class);
    }

    JsonRow<Version> version(String name, int number) {
        return new JsonRow<>(state, versionsOf(name) + String.format(Locale.ROOT, "%09d", number), Version.class);
    }

    JsonRow<Connection> connection(String name) {
        return new JsonRow<>(state, CONNECTIONS + name, Connection.class);
    }

    JsonRow<String> maskKey() {
        return new JsonRow<>(state, "mask-key", String.class);
    }

    /** Returns the node that runs the pipeline, or has last run it. */
    JsonRow<String> host(String name) {
        return new JsonRow<>(state, HOSTS + name, String.class);
    }

    /** Set by each command, and not restored. */
    private JsonRow<Boolean> commanded(String name) {
        return new JsonRow<>(state, runOf(name) + "commanded", Boolean.class);
    }

    JsonRow<Fence> fence(String name) {
        return new JsonRow<>(state, runOf(name) + "fence", Fence.class);
    }

    JsonRow<Settled> settled(String name) {
        return new JsonRow<>(state, runOf(name) + "settled", Settled.class);
    }

    JsonRow<LastError> lastError(String name) {
        return new JsonRow<>(state, runOf(name) + "error", LastError.class);
    }

    JsonRow<WorkerApi.Checkpoint> checkpoint(String name) {
        return new JsonRow<>(state, epochOf(name) + "checkpoint", WorkerApi.Checkpoint.class);
    }

    /** It is set only for state that was restored from a backup. */
    JsonRow<String> writer(String name) {
        return new JsonRow<>(state, epochOf(name) + "writer", String.class);
    }

    String writerOf(Deployment deployment) {
        return writer(deployment.name()).get().orElse(deployment.id());
    }

    JsonRow<Long> checkpointsSuspendedUntil() {
        return new JsonRow<>(state, RUNS + "checkpoints-suspended-until", Long.class);
    }

    /** It is set when the restore of a cluster reaches the first topic or bucket. */
    JsonRow<Boolean> restoringOutput() {
        return new JsonRow<>(state, RUNS + "restoring-output", Boolean.class);
    }

    JsonRow<OutputLimits> restoreLimits(String name) {
        return new JsonRow<>(state, runOf(name) + "restore-limits", OutputLimits.class);
    }

    /** It is set for a topic that was restored with output from after the pipeline's checkpoint. */
    JsonRow<Boolean> restoredWhole(String name, String topic) {
        return new JsonRow<>(state, runOf(name) + "restored-whole/" + topic, Boolean.class);
    }

    JsonRow<String> mark(String name, String mark) {
        return new JsonRow<>(state, epochOf(name) + "marks/" + mark, String.class);
    }

    private static String versionsOf(String name) {
        return "versions/" + name + "/";
    }

    private static String runOf(String name) {
        return RUNS + "of/" + name + "/";
    }

    private static String epochOf(String name) {
        return runOf(name) + "epoch/";
    }

    Map<String, String> marks(String name) {
        return mark(name, "").below();
    }

    Map<String, Connection> connections() {
        return connection("").below();
    }

    Collection<Version> versions(String name) {
        return new JsonRow<>(state, versionsOf(name), Version.class).below().values();
    }

    List<Deployed> all() {
        Map<String, Deployment> all = deployment("").below();
        parsed.keySet().retainAll(all.keySet());
        return all.values().stream().flatMap(each -> load(each).stream()).toList();
    }

    Optional<Deployed> find(String name) {
        return deployment(name).get().flatMap(this::load);
    }

    private Optional<Deployed> load(Deployment deployment) {
        Optional<Deployed> loaded = Optional.ofNullable(parsed.get(deployment.name()))
                .filter(known -> known.deployment.equals(deployment))
                .or(() -> version(deployment.name(), deployment.version())
                        .get()
                        .map(version -> new Deployed(
                                deployment,
                                version,
                                PipelineFile.parse(version.text()).pipeline())));
        loaded.ifPresent(each -> parsed.put(each.name(), each));
        return loaded;
    }

    /** A restored pipeline does not start by itself: the original may still use the same databases and replication slots. */
    Optional<Settled> settled(Deployed deployed) {
        if (commanded(deployed.name()).get().isEmpty()) {
            return Optional.of(afterRestore(deployed));
        }
        if (deployed.deployment.goal() == Deployment.Goal.PACKAGED) {
            return Optional.of(new Settled(0, PipelineState.PACKAGED, 0, Totals.NONE, ""));
        }
        return settled(deployed.name()).get().filter(each -> each.revision == deployed.deployment.revision());
    }

    private Settled afterRestore(Deployed deployed) {
        if (deployed.deployment.goal() == Deployment.Goal.STOPPED) {
            return new Settled(0, PipelineState.STOPPED, 0, Totals.NONE, "");
        }
        return checkpoint(deployed.name()).get().isPresent()
                ? new Settled(
                        0,
                        PipelineState.PAUSED,
                        0,
                        Totals.NONE,
                        RestoreAdvice.withState(
                                deployed.pipeline,
                                restoredWhole(deployed.name(), "").below().keySet(),
                                repeatedOutputs()))
                : new Settled(0, PipelineState.FAILED, 0, Totals.NONE, RestoreAdvice.withoutState(deployed.pipeline));
    }

    /** Returns the outputs to which restored pipelines write results a second time. */
    private List<Output> repeatedOutputs() {
        return all().stream()
                .filter(each -> each.deployment.goal() != Deployment.Goal.STOPPED)
                .flatMap(each -> each.pipeline.sinks().values().stream()
                        .map(Sink::output)
                        .filter(output -> writer(each.name()).get().isEmpty()
                                || output instanceof Output.Keys
                                || (output instanceof Output.Topic topic
                                        && restoredWhole(each.name(), topic.name())
                                                .get()
                                                .isPresent())))
                .toList();
    }

    /** Returns what a restored pipeline waits for, until it gets a command. */
    Optional<String> restoreAdvice(Deployed deployed) {
        return commanded(deployed.name()).get().isPresent()
                ? Optional.empty()
                : Optional.of(afterRestore(deployed).error).filter(advice -> !advice.isEmpty());
    }

    /** Refuses to continue a pipeline that was restored without its state, which would silently be a replay. */
    private void requireState(Deployed deployed) {
        Refusal.unless(
                commanded(deployed.name()).get().isPresent()
                        || checkpoint(deployed.name()).get().isPresent(),
                REFUSED,
                RestoreAdvice.withoutState(deployed.pipeline));
    }

    /** Returns when a scheduled pipeline runs again. */
    Optional<Long> nextRun(Deployed deployed) {
        return settled(deployed)
                .filter(each -> each.state == PipelineState.FINISHED)
                .flatMap(last -> deployed.pipeline.schedule().map(schedule -> schedule.next(last.millis)));
    }

    /**
     * Fences all earlier attempts, and discards their state if the deployment asks for that. The numbers are unique among all pipelines,
     * so they also fence a deleted pipeline of the same name.
     */
    Fence begin(Deployment deployment, NodeId self) {
        String name = deployment.name();
        JsonRow<Long> attempts = new JsonRow<>(state, "attempts", Long.class);
        Fence begun = state.transact(txn -> {
            if (!deployment(name).get(txn).equals(Optional.of(deployment))
                    || !host(name).get(txn).equals(Optional.of(self.name()))) {
                throw new Refusal(REFUSED, "The pipeline was changed or moved.");
            }
            long attempt = attempts.get(txn).orElse(0L) + 1;
            Optional<Fence> continued = fence(name)
                    .get(txn)
                    .filter(last ->
                            last.generation == deployment.generation() && deployment.goal() != Deployment.Goal.STOPPED);
            if (continued.isPresent() && deployment.goal() == Deployment.Goal.PACKAGED) {
                // The job of the previous jar must go on until it has taken the savepoint for the new one.
                return continued.get();
            }
            if (continued.isEmpty()) {
                txn.delete(KeyRange.prefix(Bytes.utf8(epochOf(name))));
            }
            Fence fence =
                    new Fence(name, attempt, continued.map(Fence::epoch).orElse(attempt), deployment.generation());
            attempts.put(txn, attempt);
            fence(name).put(txn, fence);
            return fence;
        });
        state.catchUp();
        return begun;
    }

    /** A transaction that fails if a newer attempt has begun. */
    void fenced(Fence fence, Consumer<Table.Txn> work) {
        state.update(txn -> {
            if (!fence(fence.pipeline).get(txn).equals(Optional.of(fence))) {
                throw new Refusal(REFUSED, "Attempt " + fence.attempt + " was replaced by a newer one.");
            }
            work.accept(txn);
        });
    }

    void checkFence(Fence fence) {
        fenced(fence, _ -> {});
    }

    void update(Consumer<Table.Txn> work) {
        state.update(work);
    }

    /** Replaces a deployment, unless it has changed meanwhile. */
    void replace(Table.Txn txn, Optional<Deployment> expected, Deployment next) {
        if (!deployment(next.name()).get(txn).equals(expected)) {
            throw new Refusal(BUSY, "Pipeline \"" + next.name() + "\" was changed meanwhile; try again.");
        }
        boolean needsState = next.goal() != Deployment.Goal.STOPPED
                && expected.filter(before -> before.generation() == next.generation())
                        .isPresent();
        if (needsState) {
            find(next.name()).ifPresent(this::requireState);
        }
        deployment(next.name()).put(txn, next);
        commanded(next.name()).put(txn, true);
        // Its former host may have no capacity any more.
        if (expected.isPresent()
                && settled(next.name())
                        .get(txn)
                        .filter(each -> each.revision == expected.get().revision())
                        .isPresent()) {
            host(next.name()).delete(txn);
        }
    }

    void delete(Table.Txn txn, String name) {
        deployment(name).delete(txn);
        host(name).delete(txn);
        Stream.of(versionsOf(name), runOf(name)).forEach(prefix -> txn.delete(KeyRange.prefix(Bytes.utf8(prefix))));
    }

    boolean isStopped(Deployed pipeline) {
        return settled(pipeline)
                .filter(each -> each.state() == PipelineState.STOPPED)
                .isPresent();
    }
}
