groups:
  - name: meridian-gateway
    rules:
      - record: meridian:edge_requests:rate5m
        expr: sum by (cluster, instance, route) (rate(meridian_edge_requests_total[5m]))
      - record: meridian:edge_requests_failed:ratio5m
        expr: |
          sum by (cluster, instance, route) (rate(meridian_edge_requests_total{answer=~"5xx|none"}[5m]))
            / meridian:edge_requests:rate5m
      - alert: MeridianServiceUnavailable
        expr: meridian_edge_service_endpoints_healthy == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The service {{ $labels.service }} has no healthy endpoint at {{ $labels.instance }}"
          description: "`./meridian edge top` shows the health check results."
      - alert: MeridianGatewayErrors
        expr: meridian:edge_requests_failed:ratio5m > 0.05 and meridian:edge_requests:rate5m > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests of the route {{ $labels.route }} fail at {{ $labels.instance }}"
          description: "They got a 5xx status or no response. The dashboard Edge shows the endpoints."
      - alert: MeridianGatewayCertificateExpiring
        expr: meridian_edge_certificate_expiry_timestamp_seconds - time() < 86400
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "The ACME certificate at {{ $labels.instance }} is missing, or expires within a day"
          description: "It should have been renewed long before. The log of the gateway that tried has the error."
