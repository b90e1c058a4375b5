groups:
  - name: meridian-kafka
    rules:
      - alert: MeridianKafkaRefusesMessages
        expr: meridian_kafka_partitions_under_min_isr > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} Kafka partitions led by {{ $labels.instance }} are below their minimum ISR"
          description: "They reject writes with acks=all. Bring back the missing nodes: `./meridian status`, `./meridian kafka topic describe TOPIC`."
      - alert: MeridianKafkaPartitionsOffline
        expr: max by (cluster) (meridian_kafka_partitions_offline) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} Kafka partitions have no leader"
          description: "They can be neither read nor written. Bring back the missing nodes: `./meridian status`."
      - alert: MeridianKafkaUnderReplicated
        expr: meridian_kafka_partitions_under_replicated > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} Kafka partitions led by {{ $labels.instance }} are under-replicated"
          description: "A node is down or cannot keep up. `./meridian kafka topic describe TOPIC` shows which."
      - alert: MeridianKafkaBrokerMissing
        expr: meridian_kafka_running == 0 and on (cluster) max by (cluster) (meridian_kafka_running) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The Kafka broker on {{ $labels.instance }} is not running"
          description: "Brokers are running on other nodes. The node restarts it every few seconds; its log shows the error."
      - alert: MeridianKafkaGroupBehind
        expr: meridian_kafka_group_lag_messages > 1000 and deriv(meridian_kafka_group_lag_messages[30m]) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The consumer group {{ $labels.group }} has a growing lag of {{ $value }} messages"
          description: "`./meridian kafka group describe {{ $labels.group }}` shows in which partitions. Add consumers, up to one for each partition, or make them faster."
