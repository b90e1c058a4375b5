rule_files:
  - rules.yaml
evaluation_interval: 1m

tests:
  - name: backups have stopped
    interval: 1m
    input_series:
      - {series: 'meridian_backup_interval_seconds{cluster="c", instance="n1"}', values: '60x60'}
      - {series: 'meridian_backup_last_success_timestamp_seconds{cluster="c", instance="n1"}', values: '0+60x30 1800x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 55m
        exp_samples: [{labels: '{alertname="MeridianBackupOverdue"}', value: 1}]
