rule_files:
  - rules.yaml
evaluation_interval: 1m

tests:
  - name: a pipeline fails, falls behind and rejects records
    interval: 1m
    input_series:
      - {series: 'meridian_flow_failing{cluster="c", instance="n1"}', values: '0x30 1x30'}
      - {series: 'meridian_flow_lag{cluster="c", pipeline="p", part="sources.a"}', values: '20000x30 20000+500x30'}
      - {series: 'meridian_flow_rejected_records{cluster="c", pipeline="p", part="sources.a"}', values: '3x30 3+5x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 55m
        exp_samples:
          - {labels: '{alertname="MeridianPipelineFailing"}', value: 1}
          - {labels: '{alertname="MeridianPipelineFallingBehind"}', value: 1}
          - {labels: '{alertname="MeridianPipelineRejectingRecords"}', value: 1}
