groups:
  - name: meridian-time
    rules:
      - alert: MeridianClockOutvoted
        expr: meridian_time_outvoted == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of the machine of {{ $labels.instance }} is wrong"
          description: "Most nodes agree on another time, so the node follows them. Other programs on the machine do not: `./meridian time` shows how far it is off."
      - alert: MeridianTimeUnknown
        expr: meridian_time_sources > 0 and meridian_time_synchronised == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot agree with its time servers"
          description: "No majority of them answers or tells the same. `./meridian time` shows what each says."
      - alert: MeridianTimeServerWrong
        expr: meridian_time_sources_lying > 0
        for: 30m
        labels: {severity: info}
        annotations:
          summary: "{{ $value }} time servers of {{ $labels.instance }} tell a wrong time"
          description: "They are outvoted and do no harm, but cannot replace one that fails. `./meridian time` names them."
