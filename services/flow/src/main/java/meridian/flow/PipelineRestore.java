package meridian.flow;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.component.BackupSource;
import meridian.component.Buckets;
import meridian.component.Header;
import meridian.component.RestoreFilter;
import meridian.pipeline.Names;
import meridian.pipeline.WorkerApi;
import meridian.server.streaming.PieceInput;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Restores what {@link PipelineSource} has saved, and keeps later output out of the restored topics and buckets. */
record PipelineRestore(Resources resources) implements RestoreFilter {
    private static final Logger LOG = LoggerFactory.getLogger(PipelineRestore.class);

    void restore(String name, Iterator<byte[]> records) {
        FlowState state = resources.state();
        SavedPipeline saved = SavedPipeline.JSON.decode().apply(records.next());
        if (!saveLimits(name, saved)) {
            LOG.warn(
                    "Discarding the checkpoint of pipeline {}: it was changed during the backup, or its sinks were restored first",
                    name);
            return;
        }
        resources.buckets().create(Buckets.SYSTEM);
        saved.files()
                .forEach(file -> upload(file, BackupSource.untilEmpty(records).iterator()));
        saved.marks()
                .forEach((key, value) ->
                        state.update(txn -> state.mark(name, key).put(txn, value)));
        WorkerApi.Checkpoint checkpoint = saved.checkpoint();
        String writer = resources.randomId();
        long now = resources.node().environment().clock().unixMillis();
        state.update(txn -> {
            state.fence(name).put(txn, saved.fence());
            state.writer(name).put(txn, writer);
            // Its transactions are committed, so the age of the backup does not count towards their timeout.
            state.checkpoint(name)
                    .put(
                            txn,
                            new WorkerApi.Checkpoint(
                                    checkpoint.pointer(), checkpoint.attempt(), checkpoint.millis(), now));
        });
    }

    /** Returns false if the checkpoint does not match the restored definition, or output that was restored without the limits. */
    private boolean saveLimits(String name, SavedPipeline saved) {
        FlowState state = resources.state();
        return resources.node().state().transact(txn -> {
            boolean matches =
                    state.deployment(name).get(txn).filter(saved::belongsTo).isPresent()
                            && (state.restoringOutput().get(txn).isEmpty()
                                    || state.restoreLimits(name).get(txn).isPresent());
            if (matches) {
                state.restoreLimits(name).put(txn, saved.limits());
            }
            return matches;
        });
    }

    private void upload(SavedPipeline.File file, Iterator<byte[]> pieces) {
        resources.buckets().put(Buckets.SYSTEM, file.key(), new PieceInput(pieces), file.size());
        pieces.forEachRemaining(_ -> {});
    }

    /** In a compacted topic a later message may be the only one that is left of its key, so it is kept. */
    @Override
    public Optional<Predicate<List<Header>>> messages(String topic, boolean isCompacted) {
        FlowState state = resources.state();
        List<OutputLimits> applied = new ArrayList<>();
        limits().forEach((name, limits) -> {
            if (!limits.topics().containsKey(topic)) {
                return;
            }
            if (isCompacted && !topic.startsWith(Names.of(name).stagingPrefix())) {
                state.update(txn -> state.restoredWhole(name, topic).put(txn, true));
            } else {
                applied.add(limits);
            }
        });
        return applied.isEmpty()
                ? Optional.empty()
                : Optional.of(headers -> applied.stream().noneMatch(limits -> limits.excludesMessage(topic, headers)));
    }

    @Override
    public Predicate<String> objects(String bucket) {
        Collection<OutputLimits> all = limits().values();
        return key -> all.stream().noneMatch(limits -> limits.excludesObject(bucket, key));
    }

    /** Returns the limits by pipeline. From the first call on, no more are added. */
    private Map<String, OutputLimits> limits() {
        FlowState state = resources.state();
        if (state.restoringOutput().get().isEmpty()) {
            state.update(txn -> state.restoringOutput().put(txn, true));
            resources.node().state().catchUp();
        }
        Map<String, OutputLimits> all = new HashMap<>();
        state.all()
                .forEach(each ->
                        state.restoreLimits(each.name()).get().ifPresent(limits -> all.put(each.name(), limits)));
        return all;
    }
}
