# Recording rules and alerts for Meridian. docs/reference/alerts.md lists the alerts.
#
# severity: critical - clients are harmed or the next fault harms them: now, also at night
#           warning  - act today, or it will get worse
#           info     - no action needed yet
groups:
  - name: meridian-recorded
    rules:
      - record: meridian:raft_fsync_seconds:p99
        expr: histogram_quantile(0.99, sum by (cluster, instance, le) (rate(meridian_raft_fsync_seconds_bucket[5m])))
      - record: meridian:raft_batch_seconds:p99
        expr: histogram_quantile(0.99, sum by (cluster, instance, le) (rate(meridian_raft_batch_seconds_bucket[5m])))
      - record: meridian:requests:rate5m
        expr: sum by (cluster, instance) (rate(grpc_server_handled_total[5m]))
      - record: meridian:requests_failed:ratio5m
        # Server errors only; codes such as NotFound are normal responses.
        expr: |
          (
            sum by (cluster, instance) (rate(grpc_server_handled_total{grpc_code=~"Unavailable|DeadlineExceeded|ResourceExhausted|Internal|Unknown|DataLoss"}[5m]))
              or 0 * meridian:requests:rate5m
          ) / meridian:requests:rate5m
      - record: meridian:store_full:ratio
        expr: meridian_store_size_bytes / meridian_store_quota_bytes

  - name: meridian-cluster
    rules:
      - alert: MeridianNodeDown
        expr: up{job=~"meridian.*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is down"
          description: "Prometheus has not reached {{ $labels.instance }} for a minute. See there: `systemctl status meridian` and the end of its log. If its disk is lost, start it with an empty data folder: it gets what the others have."
      - alert: MeridianNoLeader
        expr: max by (cluster) (meridian_raft_leader_known) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }} has no leader: writes and linearizable reads fail"
          description: "No reachable node has a leader. A majority of the voters must be running and connected; see `./meridian status`."
      - alert: MeridianNodeCutOff
        expr: meridian_raft_leader_known == 0 and on (cluster) max by (cluster) (meridian_raft_leader_known) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is running but has no leader"
          description: "The others have one. Look at the network between {{ $labels.instance }} and them, and at its log for refused certificates."
      - alert: MeridianReplicaDiverged
        expr: meridian_replicas_diverged > 0
        labels: {severity: critical}
        annotations:
          summary: "A replica on {{ $labels.instance }} differed from the others"
          description: "It is rebuilt if a majority agrees. Run meridian doctor, and check the machine's memory and disk."
      - alert: MeridianSpaceWithoutLeader
        expr: meridian_spaces_leaderless > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no leader for some spaces"
          description: "`./meridian space list` shows the spaces and the regions of their missing voters."
      - alert: MeridianResidencyViolated
        expr: meridian_residency_violations > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} stores content that must be in other regions"
          description: "`./meridian region residency` shows the resources. They move only while the allowed regions have working nodes."
      - alert: MeridianItemQuarantined
        expr: max by (cluster) (meridian_quarantine_items) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} items are not started, because nodes have crashed while starting them"
          description: "`./meridian quarantine list` shows which."
      - alert: MeridianLeaderChangesOften
        expr: max by (cluster) (changes(meridian_raft_term[15m])) > 3
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }} had {{ $value }} elections in 15 minutes"
          description: "Each election interrupts writes. Causes are slow disks (MeridianDiskSlow), CPU overload and packet loss; see the dashboard Store and consensus."
      - alert: MeridianNodeBehind
        expr: max by (cluster) (meridian_raft_committed_index) - on (cluster) group_right () meridian_raft_applied_index > 5000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} log entries behind"
          description: "Its serializable reads are stale, and it cannot replace a failed node. Check its CPU and disk."
      - alert: MeridianLinkDown
        # While a node is down its links are, too: that is MeridianNodeDown.
        expr: meridian_link_connected == 0 and on (cluster) min by (cluster) (up{job="meridian"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach {{ $labels.peer }}"
          description: "Both run. Try the port `peer.listen` of {{ $labels.peer }} from there, and look for refused certificates in both logs."
      - alert: MeridianVersionsDiffer
        expr: count by (cluster) (count by (cluster, version) (meridian_node_info)) > 1
        for: 1d
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.cluster }} has run {{ $value }} versions for a day"
          description: "New features stay disabled until all nodes run the new version. Finish the upgrade."
      - alert: MeridianComponentFailed
        expr: meridian_component_state == 6
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The component {{ $labels.component }} has failed on {{ $labels.instance }}"
          description: "It does not serve there: its port is taken, its process has exited, or a thread is stuck. `meridian doctor` shows the error."
      - alert: MeridianComponentDegraded
        expr: meridian_component_state == 5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The component {{ $labels.component }} is degraded on {{ $labels.instance }}"
          description: "Another failure may stop it or lose data. `meridian status` shows what is missing."

  - name: meridian-store
    rules:
      - alert: MeridianAlarm
        expr: max by (cluster) (meridian_store_alarms) > 0
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }} has raised an alarm"
          description: "`./meridian alarm` shows the alarm. NO_SPACE: writes are rejected until space is freed (`./meridian compact`) and the alarm is cleared (`./meridian alarm --clear`). CORRUPT: a replica differs, see docs/guides/failures.md."
      - alert: MeridianDatabaseNearlyFull
        expr: meridian:store_full:ratio > 0.85
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The database of {{ $labels.instance }} has reached {{ $value | humanizePercentage }} of its quota"
          description: "At 100 % all writes are rejected. Run `./meridian compact`, or raise `store.quota-bytes`."
      - alert: MeridianDiskSlow
        expr: meridian:raft_fsync_seconds:p99 > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} for an fsync"
          description: "This is the 99th percentile; a good disk needs less than 10 ms. Slow fsyncs delay writes and cause elections. Check what else uses the disk."
      - alert: MeridianWritesSlow
        expr: meridian:raft_batch_seconds:p99 > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Writes through {{ $labels.instance }} take {{ $value | humanizeDuration }}"
          description: "This is the 99th percentile. The dashboard Store and consensus splits it into fsync, network and apply time."
      - alert: MeridianWritesPending
        expr: meridian_store_writes_pending / meridian_store_writes_pending_limit > 0.5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The write queue on {{ $labels.instance }} is {{ $value | humanizePercentage }} full"
          description: "At 100 % new writes are rejected. Either writes are slow (MeridianWritesSlow) or a client sends too many; see requests by method."
      - alert: MeridianWritesFail
        expr: rate(meridian_store_writes_failed_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} fails {{ $value | humanize }} writes per second"
          description: "They timed out without a leader, or the write queue was full. Clients received the outcome: not applied or unknown."
      - alert: MeridianRequestsFail
        expr: meridian:requests_failed:ratio5m > 0.05 and meridian:requests:rate5m > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests to {{ $labels.instance }} fail"
          description: "The dashboard Store and consensus shows them by status. Unavailable: there is no leader. ResourceExhausted: a limit is reached, and the message to the client names it."
      - alert: MeridianWatchersBehind
        expr: rate(meridian_store_watchers_fell_behind_total[10m]) > 0
        for: 30m
        labels: {severity: info}
        annotations:
          summary: "Watchers on {{ $labels.instance }} are falling behind"
          description: "No events are lost, but they are delayed and read from disk. Speed up the clients or narrow their watches."

  - name: meridian-machine
    rules:
      - alert: MeridianDiskNearlyFull
        expr: meridian_disk_free_bytes / meridian_disk_size_bytes < 0.1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the disk on {{ $labels.instance }} is free"
          description: "A node whose log cannot be written stops. `du -xh --max-depth=2` in the data folder shows what uses the space: the store, Kafka's messages or logs."
      - alert: MeridianCertificateEnds
        expr: meridian_certificate_left_seconds < 14 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Replace the file; the node reloads it. See docs/guides/security.md."
      - alert: MeridianCertificateEndsSoon
        expr: meridian_certificate_left_seconds < 2 * 86400
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Nodes and clients reject an expired certificate. Replace it now; see docs/guides/security.md."
      - alert: MeridianFilesNearlyUsedUp
        expr: process_open_fds{job=~"meridian.*"} / process_max_fds > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors"
          description: "Connections use file descriptors, and at 100 % none are accepted. Find the client (`ss -tn`), or raise the service's LimitNOFILE."
      - alert: MeridianMemoryTight
        expr: jvm_gc_live_data_size_bytes{job=~"meridian.*"} / jvm_gc_max_data_size_bytes > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the heap of {{ $labels.instance }} is in use after garbage collection"
          description: "The node will slow down and then run out of memory. Increase the heap or lower `cache.memory`."
      - alert: MeridianUnexpectedErrors
        expr: increase(meridian_unexpected_errors_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has met a bug"
          description: "An unexpected exception has failed a request or restarted a thread. Search its log for `failed unexpectedly`, and report the stack trace."
      - alert: MeridianPausesLong
        expr: sum by (cluster, instance) (rate(jvm_gc_pause_seconds_sum{job=~"meridian.*"}[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} spends {{ $value | humanizePercentage }} of its time in GC pauses"
          description: "The heap is probably too small; see the dashboard JVM and machine."
      - alert: MeridianPortsOpen
        expr: meridian_open_ports > 0
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} is reachable without TLS and authentication"
          description: "{{ $value }} ports, because `node.allow-insecure` is set. Configure `client.tls` and remove the setting."
