rule_files:
  - rules.yaml
evaluation_interval: 1m

tests:
  - name: a provider goes down
    interval: 1m
    input_series:
      - {series: 'meridian_sso_provider_up{cluster="c", instance="n1", provider="company"}', values: '1x10 0x10'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 11m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 18m
        exp_samples: [{labels: '{alertname="MeridianIdentityProviderDown"}', value: 1}]
