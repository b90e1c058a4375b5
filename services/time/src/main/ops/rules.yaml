groups:
  - name: meridian-time
    rules:
      - alert: MeridianClockOutvoted
        expr: meridian_time_outvoted == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The system clock of {{ $labels.instance }} disagrees with the majority"
          description: "The node follows the majority's time, but other programs on the machine do not. `./meridian time` shows the offset."
      - alert: MeridianTimeUnknown
        expr: meridian_time_sources > 0 and meridian_time_synchronised == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not synchronised with its time servers"
          description: "A majority of the servers is unreachable or disagrees. `./meridian time` shows each server."
      - alert: MeridianTimeServerWrong
        expr: meridian_time_sources_lying > 0
        for: 30m
        labels: {severity: info}
        annotations:
          summary: "{{ $value }} time servers of {{ $labels.instance }} are falsetickers"
          description: "They are ignored, and cannot replace a server that fails. `./meridian time` lists them."
