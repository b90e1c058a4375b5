rule_files:
  - rules.yaml
evaluation_interval: 1m

tests:
  - name: one failure is a user's mistake, and many are a problem
    interval: 1m
    input_series:
      - {series: 'meridian_query_worker_failures_total{instance="n1"}', values: '0x20 1x10 1+1x20'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 45m
        exp_samples: [{labels: '{alertname="MeridianQueryWorkersFailing"}', value: 1}]
