rule_files:
  - rules.yaml
evaluation_interval: 1m

tests:
  - name: chunks cannot be repaired
    interval: 1m
    input_series:
      - {series: 'meridian_files_chunks_missing{cluster="c", instance="n1"}', values: '0x30 3x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 55m
        exp_samples: [{labels: '{alertname="MeridianFilesChunksMissing"}', value: 1}]
