groups:
  - name: meridian-kafka
    rules:
      - alert: MeridianKafkaRefusesMessages
        expr: meridian_kafka_partitions_under_min_isr > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} Kafka partitions led by {{ $labels.instance }} take no messages"
          description: "Too few of their replicas are there to acknowledge. Bring back the missing nodes: `./meridian status`, `./meridian topic describe TOPIC`."
      - alert: MeridianKafkaUnderReplicated
        expr: meridian_kafka_partitions_under_replicated > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} Kafka partitions led by {{ $labels.instance }} lack a replica"
          description: "A node is down or cannot keep up. `./meridian topic describe TOPIC` shows which."
      - alert: MeridianKafkaBrokerMissing
        expr: meridian_kafka_running == 0 and on (cluster) max by (cluster) (meridian_kafka_running) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Kafka's broker on {{ $labels.instance }} does not run"
          description: "It does on other nodes. The node starts it again every few seconds: its log says why that fails."
      - alert: MeridianKafkaGroupBehind
        expr: meridian_kafka_group_lag_messages > 1000 and deriv(meridian_kafka_group_lag_messages[30m]) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The consumer group {{ $labels.group }} is {{ $value }} messages behind, and loses ground"
          description: "`./meridian group describe {{ $labels.group }}` shows in which partitions. Add consumers, up to one for each partition, or make them faster."
