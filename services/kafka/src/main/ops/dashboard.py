# Read by ops/make.py, which defines the functions.
NAME, TITLE, DESCRIPTION = "kafka", "Kafka", "Partitions, throughput and consumer lag."

PANELS = [
    row("Partitions"),
    figure("Brokers", "none", "Nodes on which Kafka's broker runs.", "sum(meridian_kafka_running{@})", width=6),
    figure("Partitions", "none", "Each counts once, on the node that leads it.", "sum(meridian_kafka_partitions_led{@})", width=6),
    figure("Under-replicated", "none", "Partitions with a replica outside the ISR.",
           "sum(meridian_kafka_partitions_under_replicated{@})", (None, GOOD), (1, LOOK), width=6),
    figure("Under minimum ISR", "none", "Partitions that reject writes with acks=all.",
           "sum(meridian_kafka_partitions_under_min_isr{@})", (None, GOOD), (1, BAD), width=6),
    graph("Leaders per node", "none", "Should be about the same for all.", ("meridian_kafka_partitions_led{@}", "{{instance}}"), stack=True),
    graph("Replicas on each node", "none", "Partition replicas on the node, as leader or follower.",
          ("meridian_kafka_partitions{@}", "{{instance}}")),
    row("Messages"),
    graph("Messages in", "cps", "Messages that clients sent.",
          ("sum by (instance) (rate(meridian_kafka_messages_in_total{@}[$__rate_interval]))", "{{instance}}"), stack=True),
    graph("Bytes", "Bps", "Produced and fetched bytes, excluding replication.",
          ("sum(rate(meridian_kafka_bytes_in_total{@}[$__rate_interval]))", "sent"),
          ("sum(rate(meridian_kafka_bytes_out_total{@}[$__rate_interval]))", "fetched")),
    graph("On disk", "bytes", "Size of all messages that a node has.", ("meridian_kafka_size_bytes{@}", "{{instance}}")),
    graph("Consumer lag", "none", "Messages after each group's committed offsets.",
          ("max by (group) (meridian_kafka_group_lag_messages{@})", "{{group}}")),
]

OVERVIEW = [
    graph("Kafka", "Bps", "Produced and fetched bytes.",
          ("sum(rate(meridian_kafka_bytes_in_total{@}[$__rate_interval]))", "sent"),
          ("sum(rate(meridian_kafka_bytes_out_total{@}[$__rate_interval]))", "fetched"), width=8),
]
