groups:
  - name: meridian-query
    rules:
      - alert: MeridianQueryWorkersFailing
        expr: increase(meridian_query_worker_failures_total[15m]) > 5
        labels: {severity: warning}
        annotations:
          summary: "Query workers fail repeatedly on {{ $labels.instance }}"
          description: "The node's log has the reasons. If it is memory, raise `query.memory`."
