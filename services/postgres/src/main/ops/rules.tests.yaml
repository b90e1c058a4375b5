rule_files:
  - rules.yaml
evaluation_interval: 1m

tests:
  - name: a database stops, a standby lags and a backup fails
    interval: 1m
    input_series:
      - {series: 'meridian_postgres_databases{cluster="c", state="ready"}', values: '1x30 0x30'}
      - {series: 'meridian_postgres_databases{cluster="c", state="unavailable"}', values: '0x30 1x30'}
      - {series: 'meridian_postgres_lag_seconds{cluster="c"}', values: '0.4x30 90x30'}
      - {series: 'meridian_postgres_backups_failing{cluster="c"}', values: '0x30 1x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 55m
        exp_samples:
          - {labels: '{alertname="MeridianPostgresUnavailable"}', value: 1}
          - {labels: '{alertname="MeridianPostgresLagging"}', value: 1}
          - {labels: '{alertname="MeridianPostgresBackupFailing"}', value: 1}
