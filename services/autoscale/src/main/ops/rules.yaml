groups:
  - name: meridian-autoscale
    rules:
      - alert: MeridianAutoscaleSignalMissing
        expr: sum by (cluster) (meridian_autoscale_targets{state="signal-missing"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} autoscaling targets lack a signal"
          description: "They hold their size. `meridian scale list` names the signal and its error."
      - alert: MeridianAutoscaleFailing
        expr: sum by (cluster) (meridian_autoscale_targets{state=~"crash-loop|quota-exceeded|driver-.*|permission-denied|unavailable"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} autoscaling targets are failing"
          description: "`meridian scale list` shows the reasons."
      - alert: MeridianAutoscaleAtMaximum
        expr: sum by (cluster) (meridian_autoscale_targets{state="limited"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} autoscaling targets need more than their maximum"
          description: "Raise `max` in the target's file."
