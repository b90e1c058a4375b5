# Read by ops/make.py, which defines the functions.
NAME, TITLE, DESCRIPTION = "kafka", "Kafka", "Partitions, messages and who is behind."

PANELS = [
    row("Partitions"),
    figure("Brokers", "none", "Nodes on which Kafka's broker runs.", "sum(meridian_kafka_running{@})", width=6),
    figure("Partitions", "none", "Each counts once, on the node that leads it.", "sum(meridian_kafka_partitions_led{@})", width=6),
    figure("Without a replica", "none", "Partitions of which a replica is missing or late.",
           "sum(meridian_kafka_partitions_under_replicated{@})", (None, GOOD), (1, LOOK), width=6),
    figure("Refuse messages", "none", "Partitions with too few replicas to acknowledge anything.",
           "sum(meridian_kafka_partitions_under_min_isr{@})", (None, GOOD), (1, BAD), width=6),
    graph("Led by each node", "none", "Should be about the same for all.", ("meridian_kafka_partitions_led{@}", "{{instance}}"), stack=True),
    graph("Replicas on each node", "none", "Partitions of which the node has all messages, led there or not.",
          ("meridian_kafka_partitions{@}", "{{instance}}")),
    row("Messages"),
    graph("Messages in", "cps", "Messages that clients sent.",
          ("sum by (instance) (rate(meridian_kafka_messages_in_total{@}[$__rate_interval]))", "{{instance}}"), stack=True),
    graph("Bytes", "Bps", "What clients send and fetch, without what nodes copy from each other.",
          ("sum(rate(meridian_kafka_bytes_in_total{@}[$__rate_interval]))", "sent"),
          ("sum(rate(meridian_kafka_bytes_out_total{@}[$__rate_interval]))", "fetched")),
    graph("On disk", "bytes", "Size of all messages that a node has.", ("meridian_kafka_size_bytes{@}", "{{instance}}")),
    graph("Consumer groups behind", "none", "Messages that a group has still to read.",
          ("max by (group) (meridian_kafka_group_lag_messages{@})", "{{group}}")),
]

OVERVIEW = [
    graph("Kafka", "Bps", "What clients send and fetch.",
          ("sum(rate(meridian_kafka_bytes_in_total{@}[$__rate_interval]))", "sent"),
          ("sum(rate(meridian_kafka_bytes_out_total{@}[$__rate_interval]))", "fetched"), width=8),
]
