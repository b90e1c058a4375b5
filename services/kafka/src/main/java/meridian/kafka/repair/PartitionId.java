package meridian.kafka.repair;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.TopicImage;

/** Names a partition. The topic's id tells it from one of an earlier topic with the same name. */
public record PartitionId(String topic, String topicId, int partition) {
    static PartitionId of(TopicImage topic, int partition) {
        return new PartitionId(topic.name(), topic.id().toString(), partition);
    }

    TopicPartition topicPartition() {
        return new TopicPartition(topic, partition);
    }

    /** Returns the name of its folder. */
    @Override
    public String toString() {
        return topic + "-" + partition;
    }
}
