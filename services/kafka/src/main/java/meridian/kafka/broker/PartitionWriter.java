package meridian.kafka.broker;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import kafka.cluster.Partition;
import kafka.server.ReplicaManager;
import meridian.base.Poll;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.server.common.RequestLocal;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;

/**
 * Restores messages under their original offsets, which consumers may have stored anywhere. A producer cannot choose offsets, so this
 * appends on the partition's leader, as KRaft does to its own log.
 */
record PartitionWriter(ReplicaManager replicas) {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final short ACKS_ALL = -1;

    /** Returns when all in-sync replicas have them. Without messages it only moves the partition's end. */
    void append(Messages messages) throws InterruptedException, ExecutionException {
        TopicPartition name = new TopicPartition(messages.topic(), messages.partition());
        // The topic may have been created a moment ago.
        Poll.until(TIMEOUT, () -> replicas.onlinePartition(name).exists(Partition::isLeader));
        Partition partition = replicas.getPartitionOrException(name);
        MemoryRecords batch = messages.encoded().isEmpty()
                ? emptyBatch(messages.end() - 1, partition.getLeaderEpoch())
                : batch(messages.encoded(), partition.getLeaderEpoch());
        CompletableFuture<Errors> result = new CompletableFuture<>();
        replicas.appendRecords(
                TIMEOUT.toMillis(),
                ACKS_ALL,
                false,
                AppendOrigin.RAFT_LEADER,
                CollectionConverters.asScala(
                        Map.of(new TopicIdPartition(partition.topicId().get(), name), batch)),
                responses -> {
                    responses.values().forEach(response -> result.complete(response.error));
                    return BoxedUnit.UNIT;
                },
                _ -> BoxedUnit.UNIT,
                RequestLocal.noCaching(),
                CollectionConverters.asScala(Map.of()),
                TransactionVersion.TV_UNKNOWN);
        replicas.tryCompleteActions();
        result.get().maybeThrow();
    }

    private static MemoryRecords batch(List<byte[]> messages, int epoch) {
        try (MemoryRecordsBuilder batch = MemoryRecords.builder(
                ByteBuffer.allocate(1 << 16),
                RecordBatch.CURRENT_MAGIC_VALUE,
                Compression.lz4().build(),
                TimestampType.CREATE_TIME,
                Messages.offset(messages.getFirst()),
                RecordBatch.NO_TIMESTAMP,
                epoch)) {
            messages.forEach(message -> batch.appendWithOffset(Messages.offset(message), Messages.decode(message)));
            return batch.build();
        }
    }

    private static MemoryRecords emptyBatch(long offset, int epoch) {
        ByteBuffer buffer = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        DefaultRecordBatch.writeEmptyHeader(
                buffer,
                RecordBatch.CURRENT_MAGIC_VALUE,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                offset,
                offset,
                epoch,
                TimestampType.CREATE_TIME,
                RecordBatch.NO_TIMESTAMP,
                false,
                false);
        return MemoryRecords.readableRecords(buffer.flip());
    }
}
