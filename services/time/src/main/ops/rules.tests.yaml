rule_files:
  - rules.yaml
evaluation_interval: 1m

tests:
  - name: a clock is outvoted
    interval: 1m
    input_series:
      - {series: 'meridian_time_outvoted{cluster="c", instance="n1"}', values: '0x30 1x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 37m
        exp_samples: [{labels: '{alertname="MeridianClockOutvoted"}', value: 1}]

  - name: time servers disagree
    interval: 1m
    input_series:
      - {series: 'meridian_time_sources{cluster="c", instance="n1"}', values: '4x60'}
      - {series: 'meridian_time_synchronised{cluster="c", instance="n1"}', values: '1x30 0x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 43m
        exp_samples: [{labels: '{alertname="MeridianTimeUnknown"}', value: 1}]

  - name: a time server is wrong
    interval: 1m
    input_series:
      - {series: 'meridian_time_sources_lying{cluster="c", instance="n1"}', values: '0x30 1x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 65m
        exp_samples: [{labels: '{alertname="MeridianTimeServerWrong"}', value: 1}]
