package meridian.kafka.broker;

import java.util.Map;
import java.util.function.Supplier;
import meridian.server.Metrics;

/** Prometheus metrics of Kafka on this node. */
public final class KafkaMetrics {
    private KafkaMetrics() {}

    /** @param lags of all groups, on one node */
    public static void bind(Metrics metrics, Supplier<Broker.Load> load, Supplier<Map<String, Double>> lags) {
        metrics.observe(load)
                .gauge("meridian.kafka.running", "1 while Kafka's broker runs on this node", now -> now.runs() ? 1 : 0)
                .gauge(
                        "meridian.kafka.partitions",
                        "Partitions that this node has a replica of",
                        Broker.Load::partitions)
                .gauge("meridian.kafka.partitions.led", "Partitions that this node leads", Broker.Load::leaders)
                .gauge(
                        "meridian.kafka.partitions.under.replicated",
                        "Under-replicated partitions that this node leads",
                        Broker.Load::underReplicated)
                .gauge(
                        "meridian.kafka.partitions.under.min.isr",
                        "Partitions that this node leads and that refuse writes because too few replicas are in sync",
                        Broker.Load::underMinIsr)
                .gauge(
                        "meridian.kafka.partitions.offline",
                        "Partitions of the cluster that have no leader",
                        Broker.Load::offline)
                .gauge("meridian.kafka.size.bytes", "Size of all messages on this node", Broker.Load::bytes)
                .counter("meridian.kafka.messages.in", "Messages produced to this node", Broker.Load::messagesIn)
                .counter("meridian.kafka.bytes.in", "Bytes produced to this node", Broker.Load::bytesIn)
                .counter("meridian.kafka.bytes.out", "Bytes fetched from this node", Broker.Load::bytesOut);
        metrics.gauges(
                "meridian_kafka_group_lag_messages",
                "Lag of a consumer group in messages, over all its topics; reported by the leader",
                "group",
                lags);
    }
}
