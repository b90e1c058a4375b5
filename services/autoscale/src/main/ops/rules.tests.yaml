rule_files:
  - rules.yaml
evaluation_interval: 1m

tests:
  - name: targets lose a signal, time out and reach their maximum
    interval: 1m
    input_series:
      - {series: 'meridian_autoscale_targets{cluster="c", state="steady"}', values: '3x30 0x30'}
      - {series: 'meridian_autoscale_targets{cluster="c", state="signal-missing"}', values: '0x30 1x30'}
      - {series: 'meridian_autoscale_targets{cluster="c", state="driver-timeout"}', values: '0x30 1x30'}
      - {series: 'meridian_autoscale_targets{cluster="c", state="limited"}', values: '0x30 1x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 55m
        exp_samples:
          - {labels: '{alertname="MeridianAutoscaleSignalMissing"}', value: 1}
          - {labels: '{alertname="MeridianAutoscaleFailing"}', value: 1}
          - {labels: '{alertname="MeridianAutoscaleAtMaximum"}', value: 1}
