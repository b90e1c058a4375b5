groups:
  - name: meridian-cache
    rules:
      - alert: MeridianCacheWithoutCopy
        expr: max by (cluster) (meridian_cache_copies) == 0 and on (cluster) max by (cluster) (meridian_cache_keys) > 0 and on (cluster) max by (cluster) (meridian_raft_members) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The cache of {{ $labels.cluster }} has no replica"
          description: "If the primary fails, the cache restarts empty and all requests reach the databases behind it. `./meridian status` shows the missing nodes."
