rule_files:
  - rules.yaml
evaluation_interval: 1m

tests:
  - name: a server stops serving, and the memory fills up
    interval: 1m
    input_series:
      - {series: 'meridian_zookeeper_unavailable{cluster="c"}', values: '0x30 1x30'}
      - {series: 'meridian_zookeeper_memory_ratio{cluster="c"}', values: '0.5x30 0.95x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 55m
        exp_samples:
          - {labels: '{alertname="MeridianZooKeeperUnavailable"}', value: 1}
          - {labels: '{alertname="MeridianZooKeeperNearlyFull"}', value: 1}
