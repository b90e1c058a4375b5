rule_files:
  - rules.yaml
evaluation_interval: 1m

tests:
  - name: requests have stopped
    interval: 1m
    input_series:
      - {series: 'meridian_greeting_served_total{cluster="c", instance="n1"}', values: '0+1x30 30x90'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 60m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 110m
        exp_samples: [{labels: '{alertname="MeridianNoGreetings"}', value: 1}]
