groups:
  - name: meridian-cache
    rules:
      - alert: MeridianCacheWithoutCopy
        expr: max by (cluster) (meridian_cache_copies) == 0 and on (cluster) max by (cluster) (meridian_cache_keys) > 0 and on (cluster) max by (cluster) (meridian_raft_members) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "No other node has a copy of the cache of {{ $labels.cluster }}"
          description: "If its owner fails it begins empty, and the databases behind it get all questions at once. `./meridian status` shows which nodes miss."
