# What Prometheus works out of Meridian's metrics, and when it calls somebody. docs/guides/monitoring.md says what to do then.
#
# severity: critical - clients are harmed or the next fault harms them: now, also at night
#           warning  - it will get worse by itself: today
#           info     - somebody should know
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
        # What the server is to blame for. Others, such as NotFound, are answers.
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
          summary: "{{ $labels.instance }} does not answer"
          description: "Prometheus has not reached {{ $labels.instance }} for a minute. See there: `systemctl status meridian` and the end of its log. If its disk is lost, start it with an empty data folder: it gets what the others have."
      - alert: MeridianNoLeader
        expr: max by (cluster) (meridian_raft_leader_known) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Nobody leads {{ $labels.cluster }}: no writes, no linearizable reads"
          description: "No node that answers knows a leader. A majority of the members must run and reach each other: `./meridian status` shows who does."
      - alert: MeridianNodeCutOff
        expr: meridian_raft_leader_known == 0 and on (cluster) max by (cluster) (meridian_raft_leader_known) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} runs but finds no leader"
          description: "The others have one. Look at the network between {{ $labels.instance }} and them, and at its log for refused certificates."
      - alert: MeridianSpaceWithoutLeader
        expr: meridian_spaces_leaderless > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} finds no leader for some spaces"
          description: "`./meridian space list` shows which, and in which regions their voters are missing."
      - alert: MeridianLeaderChangesOften
        expr: max by (cluster) (changes(meridian_raft_term[15m])) > 3
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }} had {{ $value }} elections in 15 minutes"
          description: "Each interrupts writes. Causes are slow disks (MeridianDiskSlow), overloaded processors, or a network that loses packets: see the dashboard Store and consensus."
      - alert: MeridianNodeBehind
        expr: max by (cluster) (meridian_raft_committed_index) - on (cluster) group_right () meridian_raft_applied_index > 5000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} log entries behind"
          description: "It answers serializable reads from the past, and is of no use if another node fails. Look at its processor and disk."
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
          description: "What only the newest knows stays unused until all have it. Finish the upgrade."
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
          summary: "The component {{ $labels.component }} lacks a replica on {{ $labels.instance }}"
          description: "Another failure may stop it or lose data. `meridian status` shows what is missing."

  - name: meridian-store
    rules:
      - alert: MeridianAlarm
        expr: max by (cluster) (meridian_store_alarms) > 0
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }} has raised an alarm"
          description: "`./meridian alarm` says which. NO_SPACE: writes are refused until there is room (`./meridian compact`, `./meridian defrag`) and the alarm is cleared (`./meridian alarm --clear`). CORRUPT: a replica differs, see docs/guides/failures.md."
      - alert: MeridianDatabaseNearlyFull
        expr: meridian:store_full:ratio > 0.85
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The database of {{ $labels.instance }} has reached {{ $value | humanizePercentage }} of its quota"
          description: "At 100 % all writes are refused. Drop old history and give its space back: `./meridian compact`, then `./meridian defrag`. Or raise `store.quota-bytes`."
      - alert: MeridianDiskSlow
        expr: meridian:raft_fsync_seconds:p99 > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} for an fsync"
          description: "One of a hundred takes that long; a good disk needs less than 10 ms. Writes wait for it, and leaders change. Find out who else uses the disk."
      - alert: MeridianWritesSlow
        expr: meridian:raft_batch_seconds:p99 > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Writes through {{ $labels.instance }} take {{ $value | humanizeDuration }}"
          description: "One of a hundred does. The dashboard Store and consensus shows what takes the time: the disks, the way between the nodes, or applying."
      - alert: MeridianWritesPending
        expr: meridian_store_writes_pending / meridian_store_writes_pending_limit > 0.5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the writes that may wait on {{ $labels.instance }} do"
          description: "At 100 % more are refused as overloaded. Either writes take long (MeridianWritesSlow) or some client sends too many: see requests by method."
      - alert: MeridianWritesFail
        expr: rate(meridian_store_writes_failed_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} gives up {{ $value | humanize }} writes a second"
          description: "They found no leader in time or too many waited. Clients were told, each with its outcome: not applied or unknown."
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
          summary: "Clients of {{ $labels.instance }} are slower than the changes they watch"
          description: "They miss nothing, but get it late and from the disk. Make them faster or let them watch less."

  - name: meridian-machine
    rules:
      - alert: MeridianDiskNearlyFull
        expr: meridian_disk_free_bytes / meridian_disk_size_bytes < 0.1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the disk of {{ $labels.instance }} are free"
          description: "A node whose log cannot be written stops. `du -xh --max-depth=2` in the data folder tells what takes the space: the store, Kafka's messages or logs."
      - alert: MeridianCertificateEnds
        expr: meridian_certificate_left_seconds < 14 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}"
          description: "Make a new one and put it in its place: it is read again by itself. docs/guides/security.md shows how."
      - alert: MeridianCertificateEndsSoon
        expr: meridian_certificate_left_seconds < 2 * 86400
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "A certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}"
          description: "After that no node and no client talks to it. Make a new one now: docs/guides/security.md."
      - alert: MeridianFilesNearlyUsedUp
        expr: process_open_fds{job=~"meridian.*"} / process_max_fds > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of the files open that it may have"
          description: "Connections count, too. At 100 % it accepts none. Find who has so many (`ss -tn`), or raise LimitNOFILE of the service."
      - alert: MeridianMemoryTight
        expr: jvm_gc_live_data_size_bytes{job=~"meridian.*"} / jvm_gc_max_data_size_bytes > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the heap of {{ $labels.instance }} are in use after a collection"
          description: "It will spend its time on collecting garbage, then end. Give it a larger heap, or the cache less memory (`cache.memory`)."
      - alert: MeridianPausesLong
        expr: sum by (cluster, instance) (rate(jvm_gc_pause_seconds_sum{job=~"meridian.*"}[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} stands still for {{ $value | humanizePercentage }} of the time"
          description: "That is garbage collection, mostly for want of heap: see the dashboard JVM and machine."
      - alert: MeridianPortsOpen
        expr: meridian_open_ports > 0
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} can be reached without TLS and login"
          description: "{{ $value }} ports, because `client.allow-insecure` is set. Configure `client.tls` and take the setting out."
