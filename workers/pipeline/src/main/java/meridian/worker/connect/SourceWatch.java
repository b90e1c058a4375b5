package meridian.worker.connect;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import meridian.base.Machine;
import meridian.pipeline.Input;
import meridian.pipeline.Progress;
import meridian.pipeline.Source;
import meridian.worker.common.KafkaClients;
import meridian.worker.common.PipelineException;
import meridian.worker.storage.Horizon;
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
 * Tells a source that has no new records from one that is stalled, and publishes its {@link Horizon}. Records pass through up to two stages,
 * an extractor and a topic, and the source is caught up only if both are.
 */
final class SourceWatch {
    private static final Logger LOG = LoggerFactory.getLogger(SourceWatch.class);
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** A new horizon is written when the published one is less than this ahead. */
    private static final Duration RENEWAL = Duration.ofSeconds(15);

    /** How long a request for the changes of keys waits. */
    private static final Duration KEYS_POLL = Duration.ofSeconds(10);

    /** A stall is reported when it exceeds the usual pauses of the source by this. */
    private static final Duration REPORTED = Duration.ofSeconds(30);

    private final String part;
    private final Source source;
    private final String object;
    private final Report report;
    private final long started = Machine.clock().unixMillis();
    private final Map<TopicPartition, PartitionProgress> partitions = new ConcurrentHashMap<>();
    private final Map<TopicPartition, Long> committed = new HashMap<>();

    /** The extractor has committed all records from before this time to the topic. */
    private volatile long extracted;

    /** @param object receives the horizon */
    SourceWatch(String part, Source source, String object, Report report) {
        this.part = part;
        this.source = source;
        this.object = object;
        this.report = report;
    }

    void extractorCaughtUp(long asOfMillis) {
        extracted = asOfMillis;
    }

    /**
     * Returns two loops, which run until they are interrupted.
     *
     * @param name the source's topic. Files have none: if their storage stalls, the job cannot read the horizon either
     */
    List<Runnable> loops(Optional<String> name, String group, Duration checkpoint, KafkaClients kafka) {
        Duration pause = source.every().orElse(source.input() instanceof Input.Keys ? KEYS_POLL : Duration.ZERO);
        return List.of(
                () -> name.ifPresent(found -> repeat(() -> watchTopic(found, group, kafka))),
                () -> repeat(
                        () -> publish(name.isPresent(), pause.plus(checkpoint).plus(REPORTED))));
    }

    private PartitionProgress progressSince(long millis) {
        return new PartitionProgress(millis, source.time().orElseThrow().idle());
    }

    private void repeat(ThrowingRunnable<Exception> work) {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                work.run();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } catch (Exception e) {
                LOG.warn("Failed to check whether {} is caught up; retrying: {}", part, PipelineException.describe(e));
                LockSupport.parkNanos(INTERVAL.toNanos());
            }
        }
    }

    private void publish(boolean hasTopic, Duration reportedAfter) throws IOException, InterruptedException {

        Horizon published = Horizon.UNKNOWN;
        while (true) {
            long now = Machine.clock().unixMillis();
            List<PartitionProgress> all = hasTopic ? List.copyOf(partitions.values()) : List.of(progressSince(now));
            Duration stall = Duration.ofMillis(now
                    - all.stream().mapToLong(PartitionProgress::advanced).min().orElse(started));
            report.set(part, Progress.STALLED, stall.compareTo(reportedAfter) < 0 ? 0 : stall.toSeconds());
            long horizon =
                    all.stream().mapToLong(PartitionProgress::horizon).min().orElse(0);
            if (horizon > published.unixMillis() && published.unixMillis() < now + RENEWAL.toMillis()) {
                published = new Horizon(horizon, all.size());
                published.write(object);
            }
            Thread.sleep(hasTopic ? INTERVAL.dividedBy(4) : INTERVAL);
        }
    }

    /**
     * The job commits its offsets at each checkpoint. They stay before transaction markers and aborted messages, so a consumer looks whether
     * anything else follows. It does not pass an open transaction.
     */
    private void watchTopic(String name, String group, KafkaClients kafka)
            throws InterruptedException, ExecutionException {
        committed.clear();
        try (KafkaConsumer<byte[], byte[]> consumer = kafka.consumer(name);
                Admin admin = kafka.admin()) {
            consumer.assignment().forEach(each -> partitions.putIfAbsent(each, progressSince(started)));
            while (consumer.partitionsFor(name).size() == consumer.assignment().size()) {
                long now = Machine.clock().unixMillis();
                long asOf = source.input() instanceof Input.Staged ? extracted : now;
                var ends = admin.listOffsets(consumer.assignment().stream()
                                .collect(Collectors.toMap(each -> each, _ -> OffsetSpec.latest())))
                        .all()
                        .get();
                var offsets = admin.listConsumerGroupOffsets(group)
                        .partitionsToOffsetAndMetadata()
                        .get();
                consumer.pause(consumer.poll(KafkaClients.POLL_TIMEOUT).partitions());
                ends.forEach((partition, end) -> {
                    PartitionProgress progress = Objects.requireNonNull(partitions.get(partition));
                    follow(consumer, partition, offsets.get(partition));
                    progress.observe(now, asOf, committed.getOrDefault(partition, -1L), end.offset());
                    if (!consumer.paused().contains(partition) && consumer.position(partition) >= end.offset()) {
                        progress.caughtUp(asOf);
                    }
                });
                Thread.sleep(INTERVAL);
            }
        }
    }

    /** Moves the consumer to the job's offset. */
    private void follow(KafkaConsumer<?, ?> consumer, TopicPartition partition, @Nullable OffsetAndMetadata job) {
        if (job == null || committed.getOrDefault(partition, -1L) == job.offset()) {
            return;
        }
        consumer.seek(partition, job.offset());
        consumer.resume(List.of(partition));
        committed.put(partition, job.offset());
    }
}
