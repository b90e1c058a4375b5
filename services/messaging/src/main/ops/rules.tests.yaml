rule_files:
  - rules.yaml
evaluation_interval: 1m

tests:
  - name: one slow consumer is no alert, but constant losses and a full memory are
    interval: 1m
    input_series:
      - {series: 'meridian_messaging_slow_consumers_total{instance="n1"}', values: '0x27 1x33'}
      - {series: 'meridian_messaging_dropped_total{instance="n1"}', values: '0x30 0+5x30'}
      - {series: 'meridian_messaging_subscription_memory_ratio{instance="n1"}', values: '0.5x30 0.95x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 55m
        exp_samples:
          - {labels: '{alertname="MeridianMessagingLosingMessages"}', value: 1}
          - {labels: '{alertname="MeridianMessagingSubscriptionsNearlyFull"}', value: 1}
