package meridian.flow;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import meridian.base.Poll;
import meridian.component.BackupSource;
import meridian.component.Buckets;
import meridian.component.ObjectSource;
import meridian.component.Topics;
import meridian.pipeline.Input;
import meridian.pipeline.Names;
import meridian.pipeline.Output;
import meridian.pipeline.WorkerApi;
import meridian.pipeline.WriteStamp;
import meridian.raft.Failures;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;

/** Copies one pipeline's checkpoint into a backup. {@link PipelineSource} describes the steps. */
final class CheckpointCopy {
    private static final int RECORD_BYTES = 1 << 20;
    private static final int PAGES_MAX = 200;
    private static final int FILES_MAX = 100_000;
    private static final int MESSAGE_BYTES_MAX = 8 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** This folder of an attempt has RocksDB's files. They have unique names, and several checkpoints can refer to each. */
    private static final String SHARED = "/shared/";

    private static final Pattern SHARED_FILE = Pattern.compile(SHARED + "[0-9a-f-]{36}");

    private final Resources resources;
    private final FlowState state;
    private final FlowState.Deployed deployed;
    private @Nullable Written written;
    private String awaited = "";

    /** @param ends by topic and partition, offsets before which all output of the checkpoint lies */
    private record Written(SavedPipeline saved, BackupSource.Item item, Map<String, Map<Integer, Long>> ends) {}

    CheckpointCopy(Resources resources, FlowState.Deployed deployed) {
        this.resources = resources;
        this.state = resources.state();
        this.deployed = deployed;
    }

    String name() {
        return deployed.name();
    }

    /** Writes an item without finishing it. Throws a refusal if the pipeline has no usable checkpoint. */
    void write(BackupSource.Items items) {
        written = null;
        FlowState.Fence fence = state.fence(name())
                .get()
                .filter(each -> each.generation() == deployed.deployment().generation())
                .orElseThrow(() -> new Refusal(REFUSED, "It has not started yet."));
        WorkerApi.Checkpoint checkpoint =
                state.checkpoint(name()).get().orElseThrow(() -> new Refusal(REFUSED, "It has no checkpoint yet."));
        long age = resources.node().environment().clock().unixMillis() - checkpoint.openSinceMillis();
        Refusal.unless(
                !resources.config().mayHaveTimedOut(age)
                        && state.settled(deployed)
                                .filter(end -> end.state() == PipelineState.FAILED)
                                .isEmpty(),
                REFUSED,
                "It cannot continue at its checkpoint.");
        Names names = new Names(name(), fence.epoch());
        Map<String, String> marks = new TreeMap<>(state.marks(name()));
        marks.keySet().removeIf(key -> !key.startsWith(names.stagingPrefix()));
        OutputLimits limits = sinkLimits(names, checkpoint);
        Map<String, Map<Integer, Long>> ends = new HashMap<>();
        limits.topics()
                .keySet()
                .forEach(topic -> ends.put(topic, resources.topics().highWatermarks(topic)));
        deployed.pipeline().sources().forEach((source, each) -> {
            if (each.input() instanceof Input.Staged input) {
                String topic = names.staging(source, input);
                WriteStamp limit = readPosition(topic, marks);
                limits.topics().putAll(Map.of(topic, limit, Names.position(topic), limit));
            }
        });
        try {
            SavedPipeline saved =
                    new SavedPipeline(deployed.deployment(), fence, checkpoint, marks, limits, files(checkpoint));
            BackupSource.Item item = items.begin(name());
            item.write(SavedPipeline.JSON.encode().apply(saved));
            for (SavedPipeline.File file : saved.files()) {
                if (file.key().contains(SHARED)) {
                    item.writeImmutable("state " + file.key(), section -> copy(object(file.key()), section));
                } else {
                    copy(object(file.key()), item);
                }
            }
            written = new Written(saved, item, ends);
        } catch (UncheckedIOException e) {
            // An external Flink cluster deletes a checkpoint just before the node learns of the next one.
            Refusal.unless(
                    Poll.until(TIMEOUT, () -> !isNewest(checkpoint)),
                    REFUSED,
                    "Its checkpoint cannot be read: " + Failures.message(e));
        }
    }

    private OutputLimits sinkLimits(Names names, WorkerApi.Checkpoint checkpoint) {
        WriteStamp limit =
                new WriteStamp(state.writerOf(deployed.deployment()), checkpoint.attempt(), checkpoint.number());
        OutputLimits limits = new OutputLimits(new TreeMap<>(), new TreeMap<>());
        limits.topics().put(names.rejects(), limit);
        deployed.pipeline()
                .sources()
                .values()
                .forEach(source -> limits.topics().put(source.rejects().orElse(names.rejects()), limit));
        deployed.pipeline().sinks().forEach((sink, each) -> {
            switch (each.output()) {
                case Output.Topic topic -> limits.topics().put(topic.name(), limit);
                case Output.Staged staged -> limits.topics().put(names.staging(sink, staged), limit);
                case Output.Files files -> limits.folders().put(files.location().prefix(), limit);
            }
        });
        return limits;
    }

    /**
     * Adds the position of a staged source to the marks, since compaction may remove it before its topic is copied. Returns the stamp
     * of the records that follow that position.
     */
    private WriteStamp readPosition(String stagingTopic, Map<String, String> marks) {
        String topic = Names.position(stagingTopic);
        Map<Integer, Long> ends = resources.topics().highWatermarks(topic);
        Poll.until(TIMEOUT, () -> resources.isStable(topic, ends));
        requireStable(topic, ends);
        WriteStamp limit = new WriteStamp(state.writerOf(deployed.deployment()), 0, 0);
        Map<Integer, Topics.Range> remaining = resources.topics().ranges(topic, 0);
        for (int pages = 0; !remaining.isEmpty(); pages++) {
            Refusal.unless(pages < PAGES_MAX, REFUSED, "Topic " + topic + " cannot be read.");
            Topics.Page page = resources.topics().read(new Topics.Read(topic, remaining, "", MESSAGE_BYTES_MAX));
            for (Topics.Message message : page.messages()) {
                marks.put(Names.restoredPosition(stagingTopic) + message.key(), String.valueOf(message.value()));
                Optional<WriteStamp> stamp = WriteStamp.find(message.headers().getOrDefault(WriteStamp.HEADER, ""));
                if (stamp.isPresent() && stamp.get().isAtOrAfter(limit)) {
                    limit = stamp.get().next();
                }
            }
            remaining = page.remaining();
        }
        return limit;
    }

    private List<SavedPipeline.File> files(WorkerApi.Checkpoint checkpoint) {
        String attempt = Resources.folder(name()).path() + "/" + checkpoint.attempt();
        String folder = attempt + "/chk-" + checkpoint.number() + "/";
        resources.node().services().use(ObjectSource.class).catchUp();
        Set<String> keys = new LinkedHashSet<>(resources.buckets().list(Buckets.SYSTEM, folder, "", FILES_MAX));
        // Flink deletes the metadata first. If that is still there, the listing was complete.
        keys.addAll(sharedFiles(attempt, object(folder + "_metadata")));
        Refusal.unless(keys.size() < FILES_MAX, REFUSED, "Its checkpoint has too many files.");
        return keys.stream()
                .map(key -> new SavedPipeline.File(key, object(key).size()))
                .toList();
    }

    /**
     * Returns the shared files whose paths are in the metadata. The others belong to older checkpoints, and are being deleted. A small
     * file has its content in the metadata too, and is no object.
     */
    private List<String> sharedFiles(String attempt, ObjectSource.StoredObject metadata) {
        Set<String> existing = Set.copyOf(resources.buckets().list(Buckets.SYSTEM, attempt + SHARED, "", FILES_MAX));
        Refusal.unless(existing.size() < FILES_MAX, REFUSED, "Its checkpoint has too many files.");
        // The pieces overlap, so that each path is whole in one of them.
        return LongStream.iterate(0, offset -> offset < metadata.size(), offset -> offset + RECORD_BYTES - 100)
                .mapToObj(offset ->
                        metadata.content().read(offset, (int) Math.min(RECORD_BYTES, metadata.size() - offset)))
                .flatMap(piece -> SHARED_FILE
                        .matcher(new String(piece, StandardCharsets.ISO_8859_1))
                        .results())
                .map(found -> attempt + found.group())
                .filter(existing::contains)
                .distinct()
                .toList();
    }

    private ObjectSource.StoredObject object(String key) {
        return resources
                .node()
                .services()
                .use(ObjectSource.class)
                .find(Buckets.SYSTEM, key)
                .orElseThrow(() -> new UncheckedIOException(new NoSuchFileException(key)));
    }

    private static void copy(ObjectSource.StoredObject file, BackupSource.Records out) {
        for (long offset = 0; offset < file.size(); offset += RECORD_BYTES) {
            out.write(file.content().read(offset, (int) Math.min(RECORD_BYTES, file.size() - offset)));
        }
        out.writeEmpty();
    }

    boolean isCurrent() {
        return written != null && isNewest(written.saved.checkpoint());
    }

    private boolean isNewest(WorkerApi.Checkpoint checkpoint) {
        return state.checkpoint(name()).get().equals(Optional.of(checkpoint));
    }

    /** Returns false while the rest of the backup could miss output of the checkpoint; {@link #awaited} then says why. */
    boolean finishIfCommitted() {
        Written copy = Objects.requireNonNull(written);
        try {
            copy.saved.limits().folders().forEach(this::requireUploaded);
            copy.ends.forEach(this::requireStable);
            deployed.pipeline().sinks().forEach((sink, each) -> {
                if (each.output() instanceof Output.Keys keys) {
                    String topic = new Names(name(), copy.saved.fence().epoch()).staging(sink, keys);
                    // Keys are copied before topics, so a row that is delivered in between would be in neither copy.
                    Refusal.unless(
                            resources.isDelivered(name(), topic, copy.ends.getOrDefault(topic, Map.of())),
                            REFUSED,
                            "Sink " + sink + " is behind.");
                }
            });
        } catch (Refusal e) {
            awaited = Failures.message(e);
            return false;
        }
        copy.item.finish("checkpoint " + copy.saved.checkpoint().number() + " of version "
                + deployed.version().number());
        return true;
    }

    String awaited() {
        return awaited;
    }

    /** The uploads that earlier attempts have left belong to no checkpoint. */
    private void requireUploaded(String folder, WriteStamp limit) {
        String[] bucketAndPrefix = folder.split("/", 2);
        WriteStamp first = new WriteStamp(limit.writer(), limit.attempt(), 0);
        Predicate<String> inCheckpoint = key -> WriteStamp.find(key)
                .filter(stamp -> stamp.isAtOrAfter(first) && !stamp.isAtOrAfter(limit))
                .isPresent();
        Refusal.unless(
                !resources.buckets().hasUpload(bucketAndPrefix[0], bucketAndPrefix[1], inCheckpoint),
                REFUSED,
                "Its files in " + folder + " are not committed.");
    }

    /** The backup of a topic ends at its oldest open transaction. */
    private void requireStable(String topic, Map<Integer, Long> ends) {
        Refusal.unless(resources.isStable(topic, ends), REFUSED, "Topic " + topic + " has an open transaction.");
    }
}
