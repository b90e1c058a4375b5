package meridian.kafka.repair;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kafka.server.BrokerServer;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.kafka.repair.Damage.State;
import meridian.kafka.repair.Election.Leaderless;
import meridian.kafka.repair.LogScan.Flaw;
import meridian.server.Tasks;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the damaged replicas of a running broker until they are repaired, and describes its logs for elections. */
public final class LocalReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(LocalReplicas.class);

    /** The controller writes at most 10,000 records at once. */
    private static final int LEADERLESS_MAX = 5000;

    private final BrokerServer broker;
    private final int self;
    private final Disk disk;
    private final Path folder;
    private final LongSupplier unixMillis;
    private final Map<PartitionId, Damage> damaged;

    private long leaderlessOffset = -1;
    private List<Leaderless> leaderless = List.of();
    private boolean isScrubbing;

    /**
     * @param metadataEnd the offset after the last entry of the metadata log that the broker has applied
     * @param leaderless the replicated partitions without a leader; empty unless this is the active controller
     * @param needsRestart whether a restart would replace damaged files
     */
    public record Report(long metadataEnd, List<Leaderless> leaderless, List<Entry> damaged, boolean needsRestart) {
        public static final Report NONE = new Report(0, List.of(), List.of(), false);
    }

    public record Entry(PartitionId id, State state) {}

    /** @param damaged as the checks at the start have found it */
    public LocalReplicas(
            BrokerServer broker, Disk disk, Path folder, LongSupplier unixMillis, Map<PartitionId, Damage> damaged) {
        this.broker = broker;
        this.self = broker.config().nodeId();
        this.disk = disk;
        this.folder = folder;
        this.unixMillis = unixMillis;
        this.damaged = new HashMap<>(damaged);
        // With the old offsets, the next start would take shortened and recreated logs for newly damaged ones.
        broker.logManager().checkpointLogRecoveryOffsets();
        broker.replicaManager().checkpointHighWatermarks();
    }

    /** Damage that the running broker has found is set aside only while another replica is in sync. */
    static boolean canReplace(Damage damage, PartitionRegistration partition, int self) {
        return damage.state() == State.FOUND && IntStream.of(partition.isr).anyMatch(id -> id != self);
    }

    /** The first call starts the {@link Scrubber}. */
    public synchronized Report report(boolean isActiveController) {
        if (!isScrubbing) {
            isScrubbing = true;
            Tasks.platformService("kafka-scrubber", () -> Scrubber.run(this, Machine.ticker()))
                    .start();
        }
        Map.copyOf(damaged).forEach(this::update);
        List<Entry> entries = new ArrayList<>();
        boolean needsRestart = false;
        for (Map.Entry<PartitionId, Damage> each : damaged.entrySet()) {
            entries.add(new Entry(each.getKey(), each.getValue().state()));
            PartitionRegistration partition = partition(each.getKey());
            needsRestart |= partition != null && canReplace(each.getValue(), partition, self);
        }
        MetadataImage metadata = broker.metadataCache().currentImage();
        return new Report(
                metadata.offset() + 1, isActiveController ? leaderless(metadata) : List.of(), entries, needsRestart);
    }

    private void update(PartitionId id, Damage damage) {
        PartitionRegistration partition = partition(id);
        UnifiedLog log = log(id);
        if (id.equals(MetadataCheck.PARTITION)) {
            // A broker runs only after it has fetched the whole metadata log.
            advance(id, damage, new Damage.Replica(true, false, false, 0, -1));
        } else if (partition == null || log == null) {
            // Kafka deletes the folder.
            damaged.remove(id);
        } else {
            advance(
                    id,
                    damage,
                    new Damage.Replica(
                            IntStream.of(partition.isr).anyMatch(each -> each == self),
                            partition.replicas.length == 1,
                            files(id).segments().contains(damage.segment()),
                            log.logEndOffset(),
                            log.leaderEpochCache()
                                    .epochForOffset(damage.committed() - 1)
                                    .orElse(-1)));
        }
    }

    private void advance(PartitionId id, Damage damage, Damage.Replica replica) {
        Optional<Damage> next = damage.next(replica, unixMillis.getAsLong());
        if (next.isEmpty()) {
            files(id).forgetDamage();
            damaged.remove(id);
        } else if (!next.get().equals(damage)) {
            if (next.get().state() == State.LOST) {
                LOG.error("The partition {} has lost messages, which no other replica had", id);
            }
            save(id, next.get());
        }
    }

    private void save(PartitionId id, Damage damage) {
        files(id).save(damage);
        damaged.put(id, damage);
    }

    private List<Leaderless> leaderless(MetadataImage metadata) {
        if (metadata.offset() != leaderlessOffset) {
            List<Leaderless> found = new ArrayList<>();
            for (TopicImage topic : metadata.topics().topicsByName().values()) {
                topic.partitions().forEach((number, partition) -> {
                    if (!partition.hasLeader() && partition.replicas.length > 1) {
                        List<Integer> replicas =
                                IntStream.of(partition.replicas).boxed().toList();
                        List<Integer> eligible = Stream.of(partition.lastKnownElr, partition.elr, partition.isr)
                                .flatMapToInt(IntStream::of)
                                .distinct()
                                .boxed()
                                .toList();
                        found.add(new Leaderless(
                                PartitionId.of(topic, number),
                                partition.partitionEpoch,
                                replicas,
                                eligible.isEmpty() ? replicas : eligible));
                    }
                });
            }
            leaderless = found.stream().limit(LEADERLESS_MAX).toList();
            leaderlessOffset = metadata.offset();
        }
        return leaderless;
    }

    /** Omits the partitions of which this broker has no log. */
    public synchronized List<Election.Log> describe(List<PartitionId> partitions) {
        List<Election.Log> logs = new ArrayList<>();
        for (PartitionId id : partitions) {
            UnifiedLog log = log(id);
            if (log != null) {
                Damage damage = damaged.get(id);
                logs.add(new Election.Log(
                        id,
                        self,
                        broker.lifecycleManager().brokerEpoch(),
                        lastEpoch(log),
                        log.logStartOffset(),
                        log.logEndOffset(),
                        damage != null && damage.isIncomplete()));
            }
        }
        return logs;
    }

    /** The batch itself is asked, because the check at the start has compared its epoch with those of the others. */
    private static int lastEpoch(UnifiedLog log) {
        if (log.logEndOffset() > log.localLogStartOffset()) {
            try {
                for (RecordBatch batch : log.read(log.logEndOffset() - 1, 1, FetchIsolation.LOG_END, true)
                        .records
                        .batches()) {
                    return batch.partitionLeaderEpoch();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return log.leaderEpochCache().epochForOffset(log.logEndOffset() - 1).orElse(-1);
    }

    /** Gives up the damaged messages of a topic. Returns the number of replicas that this concerns. */
    public synchronized int acceptLoss(String topic) {
        int count = 0;
        for (Map.Entry<PartitionId, Damage> each : Map.copyOf(damaged).entrySet()) {
            Damage damage = each.getValue();
            if (each.getKey().topic().equals(topic) && (damage.needsFiles() || damage.state() == State.FOUND)) {
                save(each.getKey(), damage.in(State.ACCEPTED, unixMillis.getAsLong()));
                count++;
            }
        }
        return count;
    }

    /** Reads each replica once, unless its damage is already known. */
    void scrub() {
        for (TopicImage topic :
                broker.metadataCache().currentImage().topics().topicsByName().values()) {
            topic.partitions().forEach((number, partition) -> {
                PartitionId id = PartitionId.of(topic, number);
                UnifiedLog log = log(id);
                if (log != null && isPresumedIntact(id)) {
                    long committed = log.highWatermark();
                    Optional<Flaw> flaw = Scrubber.findFlaw(files(id), committed, partition.replicas.length == 1);
                    if (flaw.isPresent() && log.equals(log(id)) && log.highWatermark() >= committed) {
                        found(id, flaw.get(), committed, partition.leaderEpoch);
                    }
                }
            });
        }
    }

    private synchronized boolean isPresumedIntact(PartitionId id) {
        Damage damage = damaged.get(id);
        return damage == null || damage.state() == State.REPAIRED;
    }

    private synchronized void found(PartitionId id, Flaw flaw, long committed, int leaderEpoch) {
        LOG.warn("The replica of {} is damaged: {}", id, flaw);
        Long segment = files(id).segments().floor(flaw.segment());
        if (segment != null) {
            save(id, new Damage(State.FOUND, segment, committed, leaderEpoch, unixMillis.getAsLong()));
        }
    }

    private LogFolder files(PartitionId id) {
        return new LogFolder(disk, folder.resolve(id.toString()));
    }

    private @Nullable PartitionRegistration partition(PartitionId id) {
        return broker.metadataCache()
                .currentImage()
                .topics()
                .getPartition(Uuid.fromString(id.topicId()), id.partition());
    }

    private @Nullable UnifiedLog log(PartitionId id) {
        return broker.logManager()
                .getLog(id.topicPartition())
                .filter(log -> log.topicId().equals(Optional.of(Uuid.fromString(id.topicId()))))
                .orElse(null);
    }
}
