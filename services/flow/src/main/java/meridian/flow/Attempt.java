package meridian.flow;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.access.ApiToken;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.api.DataFlow;
import meridian.base.Formats;
import meridian.cluster.JsonRow;
import meridian.component.Buckets;
import meridian.pipeline.Input;
import meridian.pipeline.Names;
import meridian.pipeline.Output;
import meridian.pipeline.Pipeline;
import meridian.pipeline.Progress;
import meridian.pipeline.Source;
import meridian.pipeline.WorkerApi;
import meridian.server.ApplicationText;
import meridian.server.PipeRpc;
import meridian.server.Refusal;

/** The node's side of one start of a worker. */
final class Attempt {
    private static final String TOPIC_ID = "id of ";

    private final Resources resources;
    private final Workers workers;
    private final FlowState state;
    private final FlowState.Deployed deployed;
    private final Pipeline pipeline;
    private final FlowState.Fence fence;
    private final Names names;
    private final ServiceAccount account;
    private Caller caller = Caller.UNAUTHENTICATED;

    /** Another attempt would fail too, or lose data. */
    static final class PermanentFailure extends RuntimeException {
        PermanentFailure(String message) {
            super(message);
        }
    }

    /** Begins an attempt, which fences all earlier ones. */
    Attempt(Resources resources, Workers workers, FlowState.Deployed deployed) {
        this.resources = resources;
        this.workers = workers;
        this.state = resources.state();
        this.deployed = deployed;
        this.pipeline = deployed.pipeline();
        this.fence = state.begin(deployed.deployment(), resources.node().links().self());
        this.names = new Names(deployed.name(), fence.epoch());
        this.account = ServiceAccount.of(resources.node(), deployed.name());
        account.revokeTokens(fence.attempt() - 1);
    }

    long number() {
        return fence.attempt();
    }

    /** Checks the preconditions, and creates what the worker needs. */
    WorkerApi.Launch prepare() {
        requireAllowed();
        requireResumable();
        Map<String, String> topics = resources.topics().list();
        Map<String, Map<String, String>> staging = Resources.stagingTopics(pipeline, names);
        resources.createPermanentTopics(pipeline, topics.keySet());
        reconcileStaging(topics.keySet(), staging);
        requireResources(topics, resources.missing(pipeline, topics.keySet()));
        List<byte[]> jars = resources.jars(pipeline);
        if (!Resources.digests(jars).equals(deployed.version().jarDigests())) {
            throw new PermanentFailure(
                    "A jar has changed since the pipeline was deployed. Deploy it again with `meridian flow run`.");
        }
        return launch(
                Permissions.ofServiceAccount(pipeline), jars, deployed.version().models());
    }

    private WorkerApi.Launch launch(Collection<Permission> permissions, List<byte[]> jars, Map<String, String> models) {
        Version version = deployed.version();
        // A connection or a residency may have changed while the pipeline was stopped.
        DataFlow.requireAllowed(
                resources.flows().of(deployed.pipeline(), deployed.version().cluster()),
                resources.node().residencies().table());
        resources.buckets().create(Buckets.SYSTEM);
        ApiToken.Issued login = account.renew(permissions, fence.attempt());
        caller = ServiceAccount.caller(login);
        long replayFrom = deployed.deployment().replayFromMillis();
        Map<String, Long> start = new HashMap<>();
        pipeline.sources()
                .forEach((name, source) -> start.put(
                        name,
                        source.input() instanceof Input.Staged
                                ? 0
                                : replayFrom >= 0
                                        ? replayFrom
                                        : source.start() == Source.Start.LATEST ? version.millis() : 0));
        return new WorkerApi.Launch(
                workers.prepare(deployed.name(), version.text(), jars, models),
                version.plan(),
                resources.environment(
                        pipeline,
                        login,
                        version.cluster().isEmpty() && !isPackaged()
                                ? resources.addresses().own()
                                : resources.addresses().all()),
                new WorkerApi.Attempt(
                        deployed.deployment().id(),
                        state.writerOf(deployed.deployment()),
                        fence.attempt(),
                        fence.epoch(),
                        Resources.folder(deployed.name()).toString(),
                        start,
                        resources.config().transactionTimeout().toMillis(),
                        deployed.parallelism()),
                state.checkpoint(deployed.name())
                        .get()
                        .map(WorkerApi.Checkpoint::pointer)
                        .orElse(""),
                state.marks(deployed.name()),
                resources.cluster(version.cluster()),
                List.copyOf(resources.connections(version.captured().stream()).values()));
    }

    /** This check is cheap enough for each poll. */
    void requireAllowed() {
        Authorizer owner =
                resources.node().access().authorizer(deployed.version().caller());
        if (owner.login().isPresent()) {
            throw new PermanentFailure("Its owner " + deployed.version().owner()
                    + " was deleted. Another user can take it over with `meridian flow run`.");
        }
        Permissions.denial(owner, pipeline, deployed.version().cluster())
                .or(resources.node().diskAlarm()::refusal)
                .ifPresent(reason -> {
                    throw new Refusal(REFUSED, reason);
                });
    }

    /** Flink would only log that Kafka has aborted the checkpoint's transactions, and go on without their messages. */
    private void requireResumable() {
        long timeout = resources.config().transactionTimeout().toMillis();
        long age = now()
                - state.checkpoint(deployed.name())
                        .get()
                        .map(WorkerApi.Checkpoint::openSinceMillis)
                        .orElseGet(this::now);
        if (resources.config().mayHaveTimedOut(age)) {
            throw new PermanentFailure("It was down for " + Formats.duration(age) + ", and its transaction timeout is "
                    + Formats.duration(timeout)
                    + ", so results may have been lost. " + WorkerApi.REPLAY_ADVICE);
        }
    }

    /**
     * Refuses to continue if a resource is missing or a topic was replaced. In a topic that was created again, the
     * saved offsets mean something else.
     */
    void requireResources(Map<String, String> topicIds, Map<String, String> missing) {
        missing.forEach((path, error) -> {
            throw new Refusal(REFUSED, path + ": " + error + ".");
        });
        Stream.concat(Resources.stagingTopics(pipeline, names).keySet().stream(), sourceTopics().values().stream())
                .distinct()
                .forEach(topic -> {
                    JsonRow<String> known = state.mark(deployed.name(), TOPIC_ID + topic);
                    String id = topicIds.get(topic);
                    if (id != null && known.get().isEmpty()) {
                        state.fenced(fence, txn -> known.put(txn, id));
                    } else if (id != null && !known.get().equals(Optional.of(id))) {
                        throw new PermanentFailure(
                                "Topic \"" + topic + "\" was deleted and created again. " + WorkerApi.REPLAY_ADVICE);
                    }
                });
    }

    private Map<String, String> sourceTopics() {
        Map<String, String> topics = new HashMap<>();
        pipeline.sources()
                .forEach((name, source) ->
                        names.topic(name, source.input()).ifPresent(topic -> topics.put(name, topic)));
        return topics;
    }

    private void reconcileStaging(Set<String> existing, Map<String, Map<String, String>> wanted) {
        List<String> unused = existing.stream()
                .filter(topic -> topic.startsWith(names.stagingPrefix()) && !wanted.containsKey(topic))
                .toList();
        // The fence still holds after the listing, so none of them belongs to a newer attempt.
        unused.forEach(topic -> state.fenced(
                fence,
                txn -> state.marks(deployed.name()).keySet().stream()
                        .filter(mark -> mark.startsWith(topic + "/") || mark.equals(TOPIC_ID + topic))
                        .forEach(mark -> state.mark(deployed.name(), mark).delete(txn))));
        resources.topics().delete(unused);
        wanted.forEach((topic, settings) -> {
            int partitions = isOfSink(topic) ? deployed.parallelism() : 1;
            if (!existing.contains(topic)) {
                resources.topics().create(topic, partitions, settings);
            } else if (partitions > 1 && !isPackaged()) {
                growIfDelivered(topic, partitions);
            }
        });
    }

    private boolean isOfSink(String topic) {
        return pipeline.sinks().entrySet().stream()
                .anyMatch(sink -> sink.getValue().output() instanceof Output.Staged output
                        && names.staging(sink.getKey(), output).equals(topic));
    }

    /** New partitions take over keys, whose new rows could then overtake those that have not been delivered. */
    private void growIfDelivered(String topic, int partitions) {
        Map<Integer, Long> ends = resources.topics().highWatermarks(topic);
        if (ends.size() < partitions
                && resources.isStable(topic, ends)
                && resources.isDelivered(deployed.name(), topic, ends)) {
            resources.topics().grow(topic, partitions);
        }
    }

    private boolean isPackaged() {
        return deployed.deployment().goal() == Deployment.Goal.PACKAGED;
    }

    void serve(PipeRpc worker) {
        worker.perform(WorkerApi.SAVE_CHECKPOINT, this::save);
        worker.perform(
                WorkerApi.SAVE_MARK,
                mark -> state.fenced(fence, txn -> {
                    JsonRow<String> row = state.mark(deployed.name(), mark.key());
                    Optional.ofNullable(mark.value())
                            .ifPresentOrElse(value -> row.put(txn, value), () -> row.delete(txn));
                }));
        new ConnectorCalls(resources, pipeline, fence, caller).register(worker::handle);
    }

    private void save(WorkerApi.Checkpoint next) {
        requireResumable();
        JsonRow<WorkerApi.Checkpoint> row = state.checkpoint(deployed.name());
        state.fenced(
                fence,
                txn -> row.put(
                        txn,
                        new WorkerApi.Checkpoint(
                                next.pointer(),
                                next.attempt(),
                                next.millis(),
                                Math.max(
                                        next.openSinceMillis(),
                                        row.get(txn)
                                                .map(WorkerApi.Checkpoint::openSinceMillis)
                                                .orElse(0L)))));
    }

    /** Open transactions block the readers of a topic. Those from before the checkpoint's attempt will never be committed. */
    void abortStaleTransactions() {
        long oldestNeeded = state.checkpoint(deployed.name())
                .get()
                .map(WorkerApi.Checkpoint::attempt)
                .orElse(fence.epoch());
        resources.topics().abortTransactions(id -> names.precedes(id, oldestNeeded));
    }

    /**
     * Returns the lag of each source that reads a topic, as of the last checkpoint. A staging topic ends with a commit
     * marker, which is never read.
     */
    Map<String, Long> lags() {
        Map<String, Long> lags = new HashMap<>();
        sourceTopics()
                .forEach((name, topic) -> lags.put(
                        Progress.source(name),
                        Math.max(
                                0,
                                resources.topics().lag(names.group(name), topic)
                                        - (pipeline.source(name).input() instanceof Input.Staged ? 1 : 0))));
        return lags;
    }

    /** Discards the pipeline's state. Returns what could not be removed, or an empty string. */
    String cleanUp() throws InterruptedException {
        abortStaleTransactions();
        reconcileStaging(resources.topics().list().keySet(), Map.of());
        try {
            workers.call(
                    deployed.name(),
                    WorkerApi.CLEAN_UP,
                    launch(Permissions.internal(deployed.name()), List.of(), Map.of()),
                    this::serve);
            return "";
        } catch (Refusal e) {
            return String.valueOf(e.getMessage()).replaceFirst("\\.$", "") + ". `meridian flow stop` tries again.";
        } finally {
            state.checkFence(fence);
            account.delete();
        }
    }

    /** An attempt that was replaced must not overwrite the errors of its successor. */
    private StoredErrors errors() {
        state.checkFence(fence);
        return new StoredErrors(resources.node(), deployed.name());
    }

    void recordError(ApplicationText error) {
        FlowState.LastError row = new FlowState.LastError(errors().store(StoredErrors.LAST, error), now());
        state.fenced(fence, txn -> state.lastError(deployed.name()).put(txn, row));
        account.revokeTokens(fence.attempt());
    }

    void settle(PipelineState result, Progress progress, ApplicationText error) {
        if (result == PipelineState.FINISHED) {
            resources.topics().abortTransactions(id -> names.precedes(id, fence.attempt()));
        }
        account.revokeTokens(fence.attempt());
        StoredErrors errors = errors();
        FlowState.Settled row = new FlowState.Settled(
                deployed.deployment().revision(),
                result,
                now(),
                errors.store(progress),
                errors.store(StoredErrors.SETTLED, error));
        state.fenced(fence, txn -> state.settled(deployed.name()).put(txn, row));
    }

    private long now() {
        return resources.node().environment().clock().unixMillis();
    }
}
