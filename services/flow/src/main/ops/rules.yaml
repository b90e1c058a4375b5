groups:
  - name: meridian-flow
    rules:
      - alert: MeridianPipelineFailing
        expr: sum by (cluster) (meridian_flow_failing) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} pipelines are failing"
          description: "`meridian flow list` shows the errors. PostgreSQL keeps its log for a pipeline that does not read it."
      - alert: MeridianPipelineFallingBehind
        expr: meridian_flow_lag > 10000 and deriv(meridian_flow_lag[10m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The lag of {{ $labels.part }} in pipeline {{ $labels.pipeline }} grows"
          description: "Raise its `parallelism`, or check the sink's database."
      - alert: MeridianPipelineRejectingRecords
        expr: delta(meridian_flow_rejected_records[10m]) > 0 or delta(meridian_flow_late_records[10m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.part }} in pipeline {{ $labels.pipeline }} has rejected or late records"
          description: "`meridian flow show` counts them by rule, and the dead-letter topic has them."
