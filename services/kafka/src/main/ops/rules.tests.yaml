rule_files:
  - rules.yaml
evaluation_interval: 1m

tests:
  - name: Kafka refuses messages
    interval: 1m
    input_series:
      - {series: 'meridian_kafka_partitions_under_min_isr{cluster="c", instance="n1"}', values: '0x30 2x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 33m
        exp_samples: [{labels: '{alertname="MeridianKafkaRefusesMessages"}', value: 1}]

  - name: partitions of Kafka are offline
    interval: 1m
    input_series:
      - {series: 'meridian_kafka_partitions_offline{cluster="c", instance="n1"}', values: '0x30 2x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 33m
        exp_samples: [{labels: '{alertname="MeridianKafkaPartitionsOffline"}', value: 1}]

  - name: a replica of Kafka is missing
    interval: 1m
    input_series:
      - {series: 'meridian_kafka_partitions_under_replicated{cluster="c", instance="n1"}', values: '0x30 2x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 37m
        exp_samples: [{labels: '{alertname="MeridianKafkaUnderReplicated"}', value: 1}]

  - name: one broker does not run
    interval: 1m
    input_series:
      - {series: 'meridian_kafka_running{cluster="c", instance="n1"}', values: '1x30 0x30'}
      - {series: 'meridian_kafka_running{cluster="c", instance="n2"}', values: '1x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 37m
        exp_samples: [{labels: '{alertname="MeridianKafkaBrokerMissing"}', value: 1}]

  - name: a consumer group is too slow
    interval: 1m
    input_series:
      - {series: 'meridian_kafka_group_lag_messages{cluster="c", instance="n1", group="g"}', values: '0x30 0+500x90'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 80m
        exp_samples: [{labels: '{alertname="MeridianKafkaGroupBehind"}', value: 1}]
