groups:
  - name: meridian-zookeeper
    rules:
      - alert: MeridianZooKeeperUnavailable
        expr: meridian_zookeeper_unavailable > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "ZooKeeper does not serve on {{ $labels.instance }}"
          description: "Its process fails, or it has no quorum. `meridian zk servers` shows the ensemble."
      - alert: MeridianZooKeeperNearlyFull
        expr: max by (cluster) (meridian_zookeeper_memory_ratio) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "ZooKeeper will soon refuse writes"
          description: "Delete znodes, or raise `zookeeper.memory`."
