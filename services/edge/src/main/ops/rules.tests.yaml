rule_files:
  - rules.yaml
evaluation_interval: 1m

tests:
  - name: a service lost its endpoints
    interval: 1m
    input_series:
      - {series: 'meridian_edge_service_endpoints_healthy{cluster="c", instance="n1", service="s"}', values: '2x30 0x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 33m
        exp_samples: [{labels: '{alertname="MeridianServiceUnavailable"}', value: 1}]

  - name: an application fails behind the gateway
    interval: 1m
    input_series:
      - {series: 'meridian_edge_requests_total{cluster="c", instance="n1", route="r", answer="2xx"}', values: '0+600x60'}
      - {series: 'meridian_edge_requests_total{cluster="c", instance="n1", route="r", answer="5xx"}', values: '0x30 0+600x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 45m
        exp_samples: [{labels: '{alertname="MeridianGatewayErrors"}', value: 1}]

  - name: a certificate was not renewed
    interval: 1m
    input_series:
      - {series: 'meridian_edge_certificate_expiry_timestamp_seconds{cluster="c", instance="n1", source="acme"}', values: '88200x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 50m
        exp_samples: [{labels: '{alertname="MeridianGatewayCertificateExpiring"}', value: 1}]
