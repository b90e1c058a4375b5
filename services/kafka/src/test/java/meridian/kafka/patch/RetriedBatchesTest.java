package meridian.kafka.patch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A producer sends its last five batches again to a log that has loaded its producer state from a snapshot. */
class RetriedBatchesTest {
    private static final long PRODUCER = 7;
    private static final int BATCHES = 8;

    private final File folder;

    @AutoClose
    private UnifiedLog log;

    RetriedBatchesTest(@TempDir Path parent) throws IOException {
        folder = parent.resolve("orders-0").toFile();
        log = open();
    }

    private UnifiedLog open() throws IOException {
        return UnifiedLog.create(
                folder,
                new LogConfig(Map.of("segment.index.bytes", "4096")),
                0,
                0,
                new KafkaScheduler(1),
                new BrokerTopicStats(),
                Time.SYSTEM,
                60_000,
                new ProducerStateManagerConfig(Integer.MAX_VALUE, false),
                60_000,
                new LogDirFailureChannel(1),
                true,
                Optional.empty());
    }

    private static MemoryRecords batch(long producer, int sequence, int messages) {
        SimpleRecord[] records = new SimpleRecord[messages];
        Arrays.fill(records, new SimpleRecord(Time.SYSTEM.milliseconds(), new byte[1]));
        return MemoryRecords.withIdempotentRecords(Compression.NONE, producer, (short) 0, sequence, records);
    }

    /** Each batch is followed by many messages of another producer, and by a new segment. Returns their offsets. */
    private List<Long> write() throws IOException {
        List<Long> offsets = new ArrayList<>();
        for (int i = 0; i < BATCHES; i++) {
            offsets.add(log.appendAsLeader(batch(PRODUCER, 2 * i, 2), 0).firstOffset());
            log.appendAsLeader(batch(PRODUCER + 1, 3000 * i, 3000), 0);
            log.roll();
        }
        return offsets;
    }

    private void assertRetriesAreRecognised(List<Long> offsets) throws IOException {
        assertThatThrownBy(() -> log.appendAsLeader(batch(PRODUCER, 2 * (BATCHES - 2), 2), 0))
                .as("Kafka by itself")
                .isInstanceOf(OutOfOrderSequenceException.class);
        long end = log.logEndOffset();
        RetriedBatches retries = new RetriedBatches();
        for (int i = BATCHES - 5; i < BATCHES; i++) {
            MemoryRecords retry = batch(PRODUCER, 2 * i, 2);
            retries.prepare(log, retry.firstBatch());
            assertThat(log.appendAsLeader(retry, 0).firstOffset()).isEqualTo(offsets.get(i));
        }
        assertThat(log.appendAsLeader(batch(PRODUCER, 2 * BATCHES, 2), 0).firstOffset())
                .isEqualTo(end);
    }

    @Test
    void retries_are_recognised_after_a_restart() throws IOException {
        List<Long> offsets = write();
        log.close();
        log = open();

        assertRetriesAreRecognised(offsets);
    }

    @Test
    void retries_are_recognised_after_a_truncation() throws IOException {
        List<Long> offsets = write();
        log.truncateTo(log.appendAsLeader(batch(PRODUCER, 2 * BATCHES, 2), 0).firstOffset());

        assertRetriesAreRecognised(offsets);
    }
}
