package meridian.worker.connect;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import meridian.base.Machine;
import meridian.pipeline.Input;
import meridian.pipeline.Progress;
import meridian.pipeline.Source;
import meridian.worker.common.CaughtUpFlag;
import meridian.worker.common.KafkaClients;
import meridian.worker.common.PipelineException;
import org.apache.flink.util.function.ThrowingRunnable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a source that has no new records from one that is stalled, and keeps its {@link CaughtUpFlag}. Records pass through up to two stages:
 * an extractor, and a topic. Each must keep showing that it delivers records, or that none are waiting.
 */
final class SourceWatch {
    private static final Logger LOG = LoggerFactory.getLogger(SourceWatch.class);
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** How long a stage may show neither, beyond its usual pause. */
    private static final Duration TOLERANCE = Duration.ofSeconds(10);

    /** How long a request for the changes of keys waits. */
    private static final Duration KEYS_POLL = Duration.ofSeconds(10);

    /** A shorter stall is not reported. */
    private static final Duration REPORTED = Duration.ofSeconds(30);

    private final String part;
    private final Source source;
    private final CaughtUpFlag flag;
    private final Connectors.Listener listener;
    private final Evidence extractor = new Evidence();
    private final Evidence topic = new Evidence();
    private final Map<TopicPartition, Evidence> partitions = new HashMap<>();
    private final Map<TopicPartition, Long> committed = new HashMap<>();

    private static final class Evidence {
        private volatile long expiryNanos = Machine.ticker().nanos();

        void renew(Duration pause) {
            expiryNanos = Machine.ticker().nanos() + pause.plus(TOLERANCE).toNanos();
        }

        boolean isValid() {
            return expiryNanos - Machine.ticker().nanos() > 0;
        }
    }

    SourceWatch(String part, Source source, CaughtUpFlag flag, Connectors.Listener listener) {
        this.part = part;
        this.source = source;
        this.flag = flag;
        this.listener = listener;
    }

    void extractorAdvanced() {
        extractor.renew(source.every().orElse(source.input() instanceof Input.Keys ? KEYS_POLL : Duration.ZERO));
    }

    /** @param name of its topic. Files have none: if their storage stalls, the job cannot read the flag */
    void start(Optional<String> name, String group, Duration checkpoint, KafkaClients kafka) {
        name.ifPresent(found -> repeat(() -> watchTopic(found, group, checkpoint, kafka)));
        repeat(() -> publish(() -> (name.isEmpty() || topic.isValid())
                && (!(source.input() instanceof Input.Staged) || extractor.isValid())));
    }

    private void repeat(ThrowingRunnable<Exception> work) {
        Thread.ofPlatform().name("watch " + part).daemon().start(() -> {
            while (true) {
                try {
                    work.run();
                } catch (Exception e) {
                    LOG.warn(
                            "Failed to check whether {} is caught up; retrying: {}",
                            part,
                            PipelineException.describe(e));
                    LockSupport.parkNanos(INTERVAL.toNanos());
                }
            }
        });
    }

    private void publish(BooleanSupplier isCaughtUp) throws IOException, InterruptedException {
        while (true) {
            boolean caughtUp = isCaughtUp.getAsBoolean();
            flag.set(caughtUp);
            long since = Machine.ticker().nanos();
            while (isCaughtUp.getAsBoolean() == caughtUp) {
                Duration elapsed = Machine.ticker().since(since);
                listener.set(
                        part, Progress.STALLED, caughtUp || elapsed.compareTo(REPORTED) < 0 ? 0 : elapsed.toSeconds());
                Thread.sleep(INTERVAL.dividedBy(4));
            }
        }
    }

    /**
     * The job commits its offsets at each checkpoint. They stay before transaction markers and aborted messages, so a consumer looks whether
     * anything else follows. It does not pass an open transaction.
     */
    private void watchTopic(String name, String group, Duration checkpoint, KafkaClients kafka)
            throws InterruptedException, ExecutionException {
        committed.clear();
        try (KafkaConsumer<byte[], byte[]> consumer = kafka.consumer(name);
                Admin admin = kafka.admin()) {
            while (consumer.partitionsFor(name).size() == consumer.assignment().size()) {
                var ends = admin.listOffsets(consumer.assignment().stream()
                                .collect(Collectors.toMap(each -> each, _ -> OffsetSpec.latest())))
                        .all()
                        .get();
                var offsets = admin.listConsumerGroupOffsets(group)
                        .partitionsToOffsetAndMetadata()
                        .get();
                consumer.pause(consumer.poll(KafkaClients.POLL_TIMEOUT).partitions());
                ends.forEach((partition, end) -> {
                    Evidence evidence = partitions.computeIfAbsent(partition, _ -> new Evidence());
                    if (follow(consumer, partition, offsets.get(partition))
                            || (!consumer.paused().contains(partition)
                                    && consumer.position(partition) >= end.offset())) {
                        evidence.renew(checkpoint);
                    }
                });
                if (partitions.values().stream().allMatch(Evidence::isValid)) {
                    topic.renew(Duration.ZERO);
                }
                Thread.sleep(INTERVAL);
            }
        }
    }

    /** Moves the consumer to the job's offset, and returns whether the job has advanced. */
    private boolean follow(KafkaConsumer<?, ?> consumer, TopicPartition partition, @Nullable OffsetAndMetadata job) {
        if (job == null || committed.getOrDefault(partition, -1L) == job.offset()) {
            return false;
        }
        consumer.seek(partition, job.offset());
        consumer.resume(List.of(partition));
        return committed.put(partition, job.offset()) != null;
    }
}
