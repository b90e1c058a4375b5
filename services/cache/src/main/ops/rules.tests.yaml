rule_files:
  - rules.yaml
evaluation_interval: 1m

tests:
  - name: the cache lost its copies
    interval: 1m
    input_series:
      - {series: 'meridian_cache_copies{cluster="c", instance="n1"}', values: '2x30 0x30'}
      - {series: 'meridian_cache_keys{cluster="c", instance="n1"}', values: '5x60'}
      - {series: 'meridian_cache_copies{cluster="unused", instance="n1"}', values: '0x60'}
      - {series: 'meridian_cache_keys{cluster="unused", instance="n1"}', values: '0x60'}
      - {series: 'meridian_raft_members{cluster="unused", instance="n1"}', values: '3x60'}
      - {series: 'meridian_raft_members{cluster="c", instance="n1"}', values: '3x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 43m
        exp_samples: [{labels: '{alertname="MeridianCacheWithoutCopy"}', value: 1}]
