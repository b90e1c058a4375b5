groups:
  - name: meridian-registry
    rules:
      - alert: MeridianRegistryNearlyFull
        expr: meridian_registry_memory_used_ratio > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The registry uses {{ $value | humanizePercentage }} of its memory on {{ $labels.instance }}"
          description: "At the limit it refuses new instances and keys. Delete some, or raise `registry.memory`."
      - alert: MeridianRegistryChecksSkipped
        expr: rate(meridian_registry_probes_total{result="skipped"}[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} skips health checks"
          description: "They keep their last status. Shorten their timeouts, or raise `registry.checks.concurrent-max`."
