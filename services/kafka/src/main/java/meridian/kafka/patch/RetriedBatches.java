package meridian.kafka.patch;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.StreamSupport;
import kafka.server.BrokerServer;
import meridian.server.PatchedLibrary;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.storage.internals.log.BatchMetadata;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.OptionConverters;

/**
 * Lets a broker recognise every batch that an idempotent producer sends again (KAFKA-12207).
 *
 * <p>A producer has up to five batches in flight, and a broker remembers as many. But its snapshots hold only the last one, and it loads a
 * snapshot when it starts and when it truncates its log. It then refuses the retry of an earlier batch as out of order, and the producer
 * writes the messages a second time. So before Kafka handles such a retry, this class reads the missing batch headers from the log.
 */
public final class RetriedBatches {
    private static final Logger LOG = LoggerFactory.getLogger(RetriedBatches.class);
    private static final Field LOCK = PatchedLibrary.field(UnifiedLog.class, "lock");
    private static final Field BATCHES = PatchedLibrary.field(ProducerStateEntry.class, "batchMetadata");

    /** A search gives up after about this many batches of other producers. Appends to the partition wait for it. */
    private static final int HEADERS_MAX = 100_000;

    private static final int STEP_OFFSETS = 4096;

    /** Requests are not authorized yet, so each entry causes at most one search. Loading a snapshot creates new entries. */
    private final Set<ProducerStateEntry> searched =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /** Called on the thread that is about to handle the request. */
    public void prepare(ProduceRequest request, BrokerServer broker) {
        for (ProduceRequestData.TopicProduceData topic : request.data().topicData()) {
            String name = broker.metadataCache().getTopicName(topic.topicId()).orElse(topic.name());
            for (ProduceRequestData.PartitionProduceData partition : topic.partitionData()) {
                OptionConverters.toJava(broker.replicaManager().localLog(new TopicPartition(name, partition.index())))
                        .ifPresent(log -> firstBatch(partition).ifPresent(batch -> prepare(log, batch)));
            }
        }
    }

    /** Kafka refuses a request with more than one batch for a partition, or with a malformed one. */
    private static Optional<RecordBatch> firstBatch(ProduceRequestData.PartitionProduceData partition) {
        try {
            return partition.records() instanceof MemoryRecords records
                    ? Optional.ofNullable(records.firstBatch())
                    : Optional.empty();
        } catch (KafkaException _) {
            return Optional.empty();
        }
    }

    void prepare(UnifiedLog log, RecordBatch batch) {
        if (batch.sizeInBytes() < DefaultRecordBatch.RECORD_BATCH_OVERHEAD || !batch.hasProducerId()) {
            return;
        }
        Object lock = PatchedLibrary.read(LOCK, log);
        synchronized (lock) {
            log.producerStateManager()
                    .lastEntry(batch.producerId())
                    .filter(producer -> mayBeForgotten(batch, producer) && searched.add(producer))
                    .ifPresent(producer -> reload(log, producer));
        }
    }

    private static boolean mayBeForgotten(RecordBatch batch, ProducerStateEntry producer) {
        Deque<BatchMetadata> known = PatchedLibrary.read(BATCHES, producer);
        return !known.isEmpty()
                && known.size() < ProducerStateEntry.NUM_BATCHES_TO_RETAIN
                && batch.producerEpoch() == producer.producerEpoch()
                && batch.baseSequence()
                        != DefaultRecordBatch.incrementSequence(known.getLast().lastSeq(), 1);
    }

    /** Searches backwards from the oldest batch that the broker knows. */
    private static void reload(UnifiedLog log, ProducerStateEntry producer) {
        Deque<BatchMetadata> known = PatchedLibrary.read(BATCHES, producer);
        try {
            long end = known.getFirst().firstOffset();
            for (int read = 0;
                    read < HEADERS_MAX && end > log.localLogStartOffset() && isIncomplete(known);
                    end -= STEP_OFFSETS) {
                List<RecordBatch> batches = endingIn(log, Math.max(log.localLogStartOffset(), end - STEP_OFFSETS), end);
                read += batches.size() + 1;
                for (RecordBatch batch : batches.reversed()) {
                    if (isIncomplete(known)
                            && batch.producerId() == producer.producerId()
                            && batch.producerEpoch() == producer.producerEpoch()
                            && !batch.isControlBatch()) {
                        known.addFirst(new BatchMetadata(
                                batch.lastSequence(),
                                batch.lastOffset(),
                                (int) (batch.lastOffset() - batch.baseOffset()),
                                batch.maxTimestamp()));
                    }
                }
            }
        } catch (IOException | KafkaException e) {
            LOG.warn(
                    "Failed to read the last batches of a producer in {}; it may write duplicates",
                    log.topicPartition(),
                    e);
        }
    }

    private static boolean isIncomplete(Deque<BatchMetadata> known) {
        return known.size() < ProducerStateEntry.NUM_BATCHES_TO_RETAIN
                && known.getFirst().firstSeq() != 0;
    }

    /** The batches whose last offset is in the range. Only their headers are read. */
    private static List<RecordBatch> endingIn(UnifiedLog log, long from, long to) throws IOException {
        List<RecordBatch> batches = new ArrayList<>();
        for (LogSegment segment : log.logSegments(from, to)) {
            FileRecords.LogOffsetPosition start = segment.translateOffset(from);
            if (start != null) {
                StreamSupport.stream(segment.log().batchesFrom(start.position).spliterator(), false)
                        .takeWhile(batch -> batch.lastOffset() < to)
                        .forEach(batches::add);
            }
        }
        return batches;
    }
}
