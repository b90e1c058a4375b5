package meridian.kafka;

import java.util.Map;
import java.util.function.Supplier;
import meridian.server.Metrics;

/** What Prometheus is told of Kafka on this node. */
final class KafkaMetrics {
    private KafkaMetrics() {}

    /** @param lags of all groups, on one node */
    static void bind(Metrics metrics, Supplier<Broker.Load> load, Supplier<Map<String, Double>> lags) {
        metrics.observe(load)
                .gauge("meridian.kafka.running", "1 while Kafka's broker runs on this node", now -> now.runs() ? 1 : 0)
                .gauge(
                        "meridian.kafka.partitions",
                        "Partitions that this node has a replica of",
                        Broker.Load::partitions)
                .gauge("meridian.kafka.partitions.led", "Partitions that this node leads", Broker.Load::leaders)
                .gauge(
                        "meridian.kafka.partitions.under.replicated",
                        "Partitions led here of which a replica is missing or late",
                        Broker.Load::underReplicated)
                .gauge(
                        "meridian.kafka.partitions.under.min.isr",
                        "Partitions led here that take no messages, since too few replicas are there",
                        Broker.Load::underMinIsr)
                .gauge("meridian.kafka.size.bytes", "Size of all messages on this node", Broker.Load::bytes)
                .counter("meridian.kafka.messages.in", "Messages that clients sent here", Broker.Load::messagesIn)
                .counter("meridian.kafka.bytes.in", "Bytes that clients sent here", Broker.Load::bytesIn)
                .counter("meridian.kafka.bytes.out", "Bytes that clients fetched here", Broker.Load::bytesOut);
        metrics.gauges(
                "meridian_kafka_group_lag_messages",
                "Messages that a consumer group has not read yet, in all topics that it reads; told by the node that leads",
                "group",
                lags);
    }
}
