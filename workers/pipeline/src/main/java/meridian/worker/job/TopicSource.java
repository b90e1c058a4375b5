package meridian.worker.job;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.KafkaSourceBuilder;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.connector.kafka.source.reader.deserializer.KafkaRecordDeserializationSchema;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.util.Collector;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetResetStrategy;
import org.apache.kafka.common.TopicPartition;

/** Reads the committed messages of a topic. */
final class TopicSource {
    private TopicSource() {}

    /** @param updating whether it is a staging topic, in which a message with a key is a delete */
    static KafkaSourceBuilder<RowData> builder(
            String topic, Map<String, String> kafka, long startMillis, MessageParser parser, boolean updating) {
        KafkaSourceBuilder<RowData> builder = KafkaSource.<RowData>builder()
                .setTopics(topic)
                .setStartingOffsets(new WithoutReset(
                        startMillis == 0 ? OffsetsInitializer.earliest() : OffsetsInitializer.timestamp(startMillis)))
                .setDeserializer(new Deserializer(parser, updating, new ArrayList<>()))
                .setProperty("isolation.level", "read_committed")
                .setProperty("allow.auto.create.topics", "false")
                .setProperty("register.consumer.metrics", "false")
                .setProperty("partition.discovery.interval.ms", "10000");
        kafka.forEach(builder::setProperty);
        return builder;
    }

    /** Fails if the position has expired, where Flink would skip to the oldest message. */
    private record WithoutReset(OffsetsInitializer start) implements OffsetsInitializer {
        @Override
        public Map<TopicPartition, Long> getPartitionOffsets(
                Collection<TopicPartition> partitions, OffsetsInitializer.PartitionOffsetsRetriever offsets) {
            // Flink's marker for "earliest" would stay in checkpoints until the first message.
            Map<TopicPartition, Long> positions = new HashMap<>(offsets.beginningOffsets(partitions));
            start.getPartitionOffsets(partitions, offsets)
                    .forEach((partition, offset) -> positions.merge(partition, offset, Math::max));
            return positions;
        }

        @Override
        @SuppressWarnings("deprecation") // Flink's interface has this type.
        public OffsetResetStrategy getAutoOffsetResetStrategy() {
            return OffsetResetStrategy.NONE;
        }
    }

    /** @param origins by partition */
    private record Deserializer(MessageParser parser, boolean updating, List<StringData> origins)
            implements KafkaRecordDeserializationSchema<RowData> {
        @Override
        public void deserialize(ConsumerRecord<byte[], byte[]> message, Collector<RowData> out) {
            while (origins.size() <= message.partition()) {
                origins.add(StringData.fromString(message.topic() + "/" + origins.size()));
            }
            if (message.value() != null) {
                out.collect(parser.parse(
                        message.value(),
                        origins.get(message.partition()),
                        message.offset(),
                        updating && message.key() != null));
            }
        }

        @Override
        public TypeInformation<RowData> getProducedType() {
            return parser.records().producedType();
        }
    }
}
