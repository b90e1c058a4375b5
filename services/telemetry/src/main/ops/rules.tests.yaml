rule_files:
  - rules.yaml
evaluation_interval: 1m

tests:
  - name: storing fails, and requests are refused
    interval: 1m
    input_series:
      - {series: 'meridian_telemetry_errors{cluster="c"}', values: '0x30 1x30'}
      - {series: 'meridian_telemetry_dropped_total{cluster="c"}', values: '0x60'}
      - {series: 'meridian_telemetry_refused_total{cluster="c"}', values: '0x30 1+5x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="MeridianTelemetryFailing"}', value: 1}
          - {labels: '{alertname="MeridianTelemetryLost"}', value: 1}
