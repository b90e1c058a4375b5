groups:
  - name: meridian-greeting
    rules:
      - alert: MeridianNoGreetings
        expr: sum by (cluster) (increase(meridian_greeting_served_total[1h])) == 0
        for: 10m
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.cluster }} has served no greeting for an hour"
