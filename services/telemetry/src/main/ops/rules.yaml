groups:
  - name: meridian-telemetry
    rules:
      - alert: MeridianTelemetryFailing
        expr: max by (cluster) (meridian_telemetry_errors) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Telemetry is not stored or forwarded, or the alerts of applications do not work"
          description: "`meridian doctor` shows why."
      - alert: MeridianTelemetryLost
        expr: sum by (cluster) (rate(meridian_telemetry_dropped_total[5m]) + rate(meridian_telemetry_refused_total[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Telemetry is being dropped or refused"
          description: "`meridian app usage` shows which application sends much, and its metric meridian.telemetry.dropped has the reason."
