rule_files:
  - rules.yaml
evaluation_interval: 1m

tests:
  - name: a job fails, and a run is missed
    interval: 1m
    input_series:
      - {series: 'meridian_deploy_jobs_failing{cluster="c"}', values: '0x30 1x30'}
      - {series: 'meridian_deploy_runs_missed{cluster="c"}', values: '0x30 1x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="MeridianJobFailing"}', value: 1}
          - {labels: '{alertname="MeridianJobMissed"}', value: 1}
