package meridian.kafka.repair;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import meridian.base.Disk;
import meridian.kafka.repair.Damage.State;
import meridian.kafka.repair.LogScan.Flaw;
import meridian.kafka.repair.LogScan.Recorded;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.storage.internals.checkpoint.CleanShutdownFileHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a broker's replicas before Kafka loads them, which would truncate a damaged log without a trace, or halt.
 *
 * <p>After an orderly stop only the end of each log is read. If anything is wrong, the marker of that stop is deleted,
 * so that the controller no longer trusts this broker alone. After a crash the check reads what Kafka's recovery reads.
 * {@link Scrubber} reads the rest later.
 */
public final class StartCheck {
    private static final Logger LOG = LoggerFactory.getLogger(StartCheck.class);
    private static final String CLEAN_SHUTDOWN = ".kafka_cleanshutdown";
    private static final String FLUSHED = "recovery-point-offset-checkpoint";
    private static final String COMMITTED = "replication-offset-checkpoint";
    private static final List<String> CHECKPOINTS =
            List.of(FLUSHED, COMMITTED, "log-start-offset-checkpoint", "cleaner-offset-checkpoint");

    private final Disk disk;
    private final Path folder;
    private final Identity self;
    private final long nowMillis;
    private final Map<String, Long> flushed;
    private final Map<String, Long> committed;

    /**
     * @param directory the id of the broker's folder
     * @param flushMessages the default for a topic's {@code flush.messages}
     */
    public record Identity(int broker, Uuid directory, String flushMessages) {}

    private record Replica(PartitionId id, PartitionRegistration partition, LogFolder files, Recorded recorded) {
        boolean isOnlyOne() {
            return partition.replicas.length == 1;
        }

        /** The leader epochs of the only replica are never compared, so a wrong one is no reason to lose messages. */
        LogReader reader() {
            return new LogReader(files, isOnlyOne() ? Integer.MAX_VALUE : files.latestEpoch(), _ -> {});
        }
    }

    public StartCheck(Disk disk, Path folder, Identity self, long nowMillis) {
        this.disk = disk;
        this.folder = folder;
        this.self = self;
        this.nowMillis = nowMillis;
        this.flushed = Checkpoint.read(disk, folder.resolve(FLUSHED), Checkpoint.OF_PARTITIONS)
                .orElse(Map.of());
        this.committed = Checkpoint.read(disk, folder.resolve(COMMITTED), Checkpoint.OF_PARTITIONS)
                .orElse(Map.of());
    }

    /** Returns the damage of all replicas, also from earlier starts. */
    public Map<PartitionId, Damage> run(MetadataImage metadata) {
        for (String name : CHECKPOINTS) {
            Checkpoint.deleteIfMalformed(disk, folder.resolve(name), Checkpoint.OF_PARTITIONS);
        }
        List<Replica> replicas = replicas(metadata);
        if (!disk.exists(folder.resolve(CLEAN_SHUTDOWN)) || !replicas.stream().allMatch(this::isAsItWasLeft)) {
            disk.delete(folder.resolve(CLEAN_SHUTDOWN));
            disk.forceFolder(folder);
            replicas.forEach(this::check);
        }
        Map<PartitionId, Damage> found = new HashMap<>();
        replicas.forEach(replica -> replica.files.damage().ifPresent(damage -> found.put(replica.id, damage)));
        return found;
    }

    /**
     * Until the controller notices that a broker has crashed, the metadata names it as a leader, and Kafka lets its new
     * process act as one. A coordinator could then append to a shortened log, which would pass for the newest one.
     */
    public boolean mayLoadLogs(MetadataImage metadata) {
        BrokerRegistration previous = metadata.cluster().broker(self.broker);
        return previous == null
                || previous.fenced()
                || new CleanShutdownFileHandler(folder.toString()).read().equals(OptionalLong.of(previous.epoch()))
                || metadata.topics().topicsByName().values().stream()
                        .flatMap(topic -> topic.partitions().values().stream())
                        .noneMatch(partition -> partition.replicas.length > 1
                                && IntStream.of(partition.isr).anyMatch(broker -> broker == self.broker));
    }

    /** Omits the folders of deleted topics with the same names, which Kafka removes. */
    private List<Replica> replicas(MetadataImage metadata) {
        List<Replica> replicas = new ArrayList<>();
        for (TopicImage topic : metadata.topics().topicsByName().values()) {
            boolean isSynced = metadata.configs()
                    .configProperties(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()))
                    .getProperty(TopicConfig.FLUSH_MESSAGES_INTERVAL_CONFIG, self.flushMessages)
                    .equals("1");
            topic.partitions().forEach((number, partition) -> {
                PartitionId id = PartitionId.of(topic, number);
                LogFolder files = new LogFolder(disk, folder.resolve(id.toString()));
                if (IntStream.of(partition.replicas).anyMatch(broker -> broker == self.broker)
                        && !isOfOtherTopic(files.text(LogFolder.TOPIC_ID), id.topicId())) {
                    replicas.add(new Replica(id, partition, files, recorded(id, files, isSynced)));
                }
            });
        }
        return replicas;
    }

    /** Topic ids are random, so a file that differs in a single character, or is incomplete, is a damaged one. */
    static boolean isOfOtherTopic(String text, String topicId) {
        String expected = LogFolder.topicIdText(topicId);
        return IntStream.range(0, Math.min(text.length(), expected.length()))
                        .filter(i -> text.charAt(i) != expected.charAt(i))
                        .count()
                > 1;
    }

    /** Kafka does not rewrite the high watermarks when it deletes a replica, so they may be of an earlier one. */
    private Recorded recorded(PartitionId id, LogFolder files, boolean isSynced) {
        String key = id.topic() + " " + id.partition();
        boolean isNewer =
                modified(files.path().resolve(LogFolder.TOPIC_ID)).isAfter(modified(folder.resolve(COMMITTED)));
        return new Recorded(flushed.getOrDefault(key, 0L), isNewer ? 0 : committed.getOrDefault(key, 0L), isSynced);
    }

    private Instant modified(Path file) {
        return disk.find(file).map(Disk.Found::modified).orElse(Instant.EPOCH);
    }

    private boolean isAsItWasLeft(Replica replica) {
        LogFolder files = replica.files;
        if (!disk.exists(files.path())) {
            // The partition may have been assigned while the broker was down.
            return replica.recorded.flushed() == 0;
        }
        LogScan tail = replica.reader().tail();
        return tail.flaw() == null
                && tail.end() == replica.recorded.flushed()
                && hasTopicId(replica)
                && Checkpoint.read(disk, files.path().resolve(LogFolder.EPOCHS), Checkpoint.OF_EPOCHS)
                        .isPresent()
                && files.missingSegment().isEmpty()
                && !canReplaceFound(replica);
    }

    private static boolean hasTopicId(Replica replica) {
        return replica.files.text(LogFolder.TOPIC_ID).equals(LogFolder.topicIdText(replica.id.topicId()));
    }

    private boolean canReplaceFound(Replica replica) {
        Optional<Damage> damage = replica.files.damage();
        return damage.isPresent() && LocalReplicas.canReplace(damage.get(), replica.partition, self.broker);
    }

    private void check(Replica replica) {
        LogFolder files = replica.files;
        Uuid assigned = replica.partition.directory(self.broker);
        if (!disk.exists(files.path()) && !DirectoryId.reserved(assigned) && !assigned.equals(self.directory)) {
            files.save(new Damage(State.REPLACING, Damage.NO_SEGMENT, 0, replica.partition.leaderEpoch, nowMillis));
        }
        Checkpoint.deleteIfMalformed(disk, files.path().resolve(LogFolder.EPOCHS), Checkpoint.OF_EPOCHS);

        Recorded recorded = replica.recorded;
        long from = recorded.flushed();
        boolean wasFound = canReplaceFound(replica);
        if (wasFound) {
            Damage found = files.damage().orElseThrow();
            from = Math.min(from, found.segment());
            recorded = new Recorded(recorded.flushed(), Math.max(recorded.committed(), found.committed()), true);
        }
        Optional<Long> missing = files.missingSegment();
        if (missing.isPresent() && replica.isOnlyOne()) {
            // The later segments stay, since nothing could replace them.
            remember(replica, recorded, Flaw.atEnd("segment " + missing.get() + " is missing"));
            files.deleteIndexesWithoutLog();
        } else if (missing.isPresent()) {
            from = Math.min(from, missing.get());
        }

        Optional<Flaw> flaw = replica.reader().from(from).damage(recorded);
        if (flaw.isPresent()) {
            remember(replica, recorded, flaw.get());
            files.cutAt(flaw.get());
        } else if (wasFound) {
            files.forgetDamage();
        }
        // Kafka would take the folder for that of a deleted topic.
        if (disk.exists(files.path()) && !hasTopicId(replica)) {
            files.writeTopicId(replica.id.topicId());
        }
    }

    private void remember(Replica replica, Recorded recorded, Flaw flaw) {
        LOG.warn("The replica of {} is damaged: {}", replica.id, flaw);
        Optional<Damage> earlier = replica.files.damage();
        if (earlier.isEmpty() || !earlier.get().needsFiles()) {
            replica.files.save(new Damage(
                    State.FETCHING, Damage.NO_SEGMENT, recorded.committed(), replica.partition.leaderEpoch, nowMillis));
        }
    }
}
