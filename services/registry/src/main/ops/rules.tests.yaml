rule_files:
  - rules.yaml
evaluation_interval: 1m

tests:
  - name: the registry fills up and skips checks
    interval: 1m
    input_series:
      - {series: 'meridian_registry_memory_used_ratio{cluster="c", instance="n1"}', values: '0.5x30 0.95x30'}
      - {series: 'meridian_registry_probes_total{cluster="c", instance="n1", result="skipped"}', values: '0x30 0+5x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 55m
        exp_samples:
          - {labels: '{alertname="MeridianRegistryNearlyFull"}', value: 1}
          - {labels: '{alertname="MeridianRegistryChecksSkipped"}', value: 1}
