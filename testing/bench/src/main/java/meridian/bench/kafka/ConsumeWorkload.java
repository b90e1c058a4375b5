package meridian.bench.kafka;

import java.time.Duration;
import java.util.List;
import meridian.base.Address;
import meridian.base.Ticker;
import meridian.bench.LocalTraffic;
import meridian.bench.Traffic;
import meridian.bench.Workload;
import meridian.bench.report.Measure;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** A consumer that reads a whole topic repeatedly. The latency is that of a poll. */
record ConsumeWorkload(Measure measure, Kafka kafka, String topic) implements Workload {
    private static final Duration POLL = Duration.ofMillis(100);

    @Override
    public Traffic begin(List<Address> endpoints, Ticker ticker) {
        return new Reading(
                        new KafkaConsumer<>(
                                kafka.settings(endpoints), new ByteArrayDeserializer(), new ByteArrayDeserializer()),
                        topic,
                        ticker)
                .start();
    }

    private static final class Reading extends LocalTraffic {
        private final KafkaConsumer<byte[], byte[]> consumer;
        private final String topic;

        Reading(KafkaConsumer<byte[], byte[]> consumer, String topic, Ticker ticker) {
            super("bench-consumer", ticker);
            this.consumer = consumer;
            this.topic = topic;
        }

        @Override
        protected void go() {
            try (consumer) {
                List<TopicPartition> all = consumer.partitionsFor(topic).stream()
                        .map(each -> new TopicPartition(topic, each.partition()))
                        .toList();
                consumer.assign(all);
                consumer.seekToBeginning(all);
                while (isWanted()) {
                    long begin = now();
                    int count = consumer.poll(POLL).count();
                    if (count > 0) {
                        ended(begin, count);
                    }
                    // An empty poll does not mark the end: the fetch may still be running, and a seek would discard it.
                    if (all.stream().allMatch(each -> consumer.currentLag(each).orElse(1) == 0)) {
                        consumer.seekToBeginning(all);
                    }
                }
            }
        }
    }
}
