# promtool test rules meridian.tests.yaml
#
# Each test begins with a cluster that is well and then does one thing to it: up to there nothing may fire, and afterwards only
# the alert that is about it. `1x30 0x60` is a 1 and thirty more, then a 0 and sixty more, one each minute.
rule_files:
  - meridian.rules.yaml
evaluation_interval: 1m

tests:
  - name: a healthy cluster fires no alert
    interval: 1m
    input_series:
      - {series: 'up{job="meridian", cluster="c", instance="n1"}', values: '1x300'}
      - {series: 'up{job="meridian", cluster="c", instance="n2"}', values: '1x300'}
      - {series: 'meridian_raft_leader_known{cluster="c", instance="n1"}', values: '1x300'}
      - {series: 'meridian_raft_leader_known{cluster="c", instance="n2"}', values: '1x300'}
      - {series: 'meridian_raft_term{cluster="c", instance="n1"}', values: '4x300'}
      - {series: 'meridian_raft_members{cluster="c", instance="n1"}', values: '3x300'}
      - {series: 'meridian_raft_committed_index{cluster="c", instance="n1"}', values: '10000+1000x300'}
      - {series: 'meridian_raft_applied_index{cluster="c", instance="n1"}', values: '10000+1000x300'}
      - {series: 'meridian_raft_applied_index{cluster="c", instance="n2"}', values: '9000+1000x300'}
      - {series: 'meridian_link_connected{cluster="c", instance="n1", peer="n2"}', values: '1x300'}
      - {series: 'meridian_node_info{cluster="c", instance="n1", version="1.0"}', values: '1x300'}
      - {series: 'meridian_node_info{cluster="c", instance="n2", version="1.0"}', values: '1x300'}
      - {series: 'meridian_store_alarms{cluster="c", instance="n1"}', values: '0x300'}
      - {series: 'meridian_store_size_bytes{cluster="c", instance="n1"}', values: '500x300'}
      - {series: 'meridian_store_quota_bytes{cluster="c", instance="n1"}', values: '1000x300'}
      - {series: 'meridian_raft_fsync_seconds_bucket{cluster="c", instance="n1", le="0.01"}', values: '0+60x300'}
      - {series: 'meridian_raft_fsync_seconds_bucket{cluster="c", instance="n1", le="+Inf"}', values: '0+60x300'}
      - {series: 'meridian_raft_batch_seconds_bucket{cluster="c", instance="n1", le="0.05"}', values: '0+60x300'}
      - {series: 'meridian_raft_batch_seconds_bucket{cluster="c", instance="n1", le="+Inf"}', values: '0+60x300'}
      - {series: 'meridian_store_writes_pending{cluster="c", instance="n1"}', values: '20x300'}
      - {series: 'meridian_store_writes_pending_limit{cluster="c", instance="n1"}', values: '50000x300'}
      - {series: 'meridian_store_writes_failed_total{cluster="c", instance="n1"}', values: '7x300'}
      - {series: 'meridian_store_watchers_fell_behind_total{cluster="c", instance="n1"}', values: '3x300'}
      - {series: 'grpc_server_handled_total{cluster="c", instance="n1", grpc_method="Put", grpc_code="OK"}', values: '0+600x300'}
      - {series: 'grpc_server_handled_total{cluster="c", instance="n1", grpc_method="Put", grpc_code="NotFound"}', values: '0+600x300'}
      - {series: 'grpc_server_handled_total{cluster="c", instance="n1", grpc_method="Put", grpc_code="Unavailable"}', values: '0+6x300'}
      - {series: 'meridian_disk_free_bytes{cluster="c", instance="n1"}', values: '300x300'}
      - {series: 'meridian_disk_size_bytes{cluster="c", instance="n1"}', values: '1000x300'}
      - {series: 'meridian_certificate_left_seconds{cluster="c", instance="n1"}', values: '2600000-60x300'}
      - {series: 'process_open_fds{job="meridian", cluster="c", instance="n1"}', values: '300x300'}
      - {series: 'process_max_fds{job="meridian", cluster="c", instance="n1"}', values: '65536x300'}
      - {series: 'jvm_gc_live_data_size_bytes{job="meridian", cluster="c", instance="n1"}', values: '50x300'}
      - {series: 'jvm_gc_max_data_size_bytes{job="meridian", cluster="c", instance="n1"}', values: '100x300'}
      - {series: 'jvm_gc_pause_seconds_sum{job="meridian", cluster="c", instance="n1"}', values: '0+1x300'}
      - {series: 'meridian_open_ports{cluster="c", instance="n1"}', values: '0x300'}
      - {series: 'meridian_time_outvoted{cluster="c", instance="n1"}', values: '0x300'}
      - {series: 'meridian_time_sources{cluster="c", instance="n1"}', values: '4x300'}
      - {series: 'meridian_time_sources{cluster="c", instance="n2"}', values: '0x300'}
      - {series: 'meridian_time_synchronised{cluster="c", instance="n1"}', values: '1x300'}
      - {series: 'meridian_time_synchronised{cluster="c", instance="n2"}', values: '0x300'}
      - {series: 'meridian_time_sources_lying{cluster="c", instance="n1"}', values: '0x300'}
      - {series: 'meridian_kafka_running{cluster="c", instance="n1"}', values: '0x300'}
      - {series: 'meridian_kafka_running{cluster="c", instance="n2"}', values: '0x300'}
      - {series: 'meridian_kafka_partitions_under_replicated{cluster="c", instance="n1"}', values: '0x300'}
      - {series: 'meridian_kafka_partitions_under_min_isr{cluster="c", instance="n1"}', values: '0x300'}
      # Far behind, but it catches up.
      - {series: 'meridian_kafka_group_lag_messages{cluster="c", instance="n1", group="g"}', values: '2000000-1000x300'}
      - {series: 'meridian_cache_copies{cluster="c", instance="n1"}', values: '2x300'}
      - {series: 'meridian_edge_service_endpoints_healthy{cluster="c", instance="n1", service="s"}', values: '2x300'}
      - {series: 'meridian_edge_requests_total{cluster="c", instance="n1", route="r", answer="2xx"}', values: '0+6000x300'}
      - {series: 'meridian_edge_requests_total{cluster="c", instance="n1", route="r", answer="4xx"}', values: '0+6000x300'}
      - {series: 'meridian_edge_requests_total{cluster="c", instance="n1", route="r", answer="5xx"}', values: '0+6x300'}
    promql_expr_test:
      - {expr: 'count by (alertname, alertstate) (ALERTS)', eval_time: 290m, exp_samples: []}
      # So the rules do see it.
      - {expr: 'count(meridian:store_full:ratio)', eval_time: 290m, exp_samples: [{labels: '{}', value: 1}]}

  - name: a node is down
    interval: 1m
    input_series:
      - {series: 'up{job="meridian", cluster="c", instance="n1"}', values: '1x30 0x30'}
      - {series: 'up{job="meridian", cluster="c", instance="n2"}', values: '1x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 33m
        exp_samples: [{labels: '{alertname="MeridianNodeDown"}', value: 1}]

  - name: no leader
    interval: 1m
    input_series:
      - {series: 'meridian_raft_leader_known{cluster="c", instance="n1"}', values: '1x30 0x30'}
      - {series: 'meridian_raft_leader_known{cluster="c", instance="n2"}', values: '1x30 0x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 33m
        exp_samples: [{labels: '{alertname="MeridianNoLeader"}', value: 1}]

  - name: a node finds no leader, others do
    interval: 1m
    input_series:
      - {series: 'meridian_raft_leader_known{cluster="c", instance="n1"}', values: '1x30 0x30'}
      - {series: 'meridian_raft_leader_known{cluster="c", instance="n2"}', values: '1x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 33m
        exp_samples: [{labels: '{alertname="MeridianNodeCutOff"}', value: 1}]

  - name: a space has no leader
    interval: 1m
    input_series:
      - {series: 'meridian_spaces_leaderless{cluster="c", instance="n1"}', values: '0x30 1x10'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 35m
        exp_samples: [{labels: '{alertname="MeridianSpaceWithoutLeader"}', value: 1}]

  - name: content stays outside its residency
    interval: 1m
    input_series:
      - {series: 'meridian_residency_violations{cluster="c", instance="n1"}', values: '0x30 1x40'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 65m
        exp_samples: [{labels: '{alertname="MeridianResidencyViolated"}', value: 1}]

  - name: an item is quarantined
    interval: 1m
    input_series:
      - {series: 'meridian_quarantine_items{cluster="c", instance="n1"}', values: '0x30 1x10'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 32m
        exp_samples: [{labels: '{alertname="MeridianItemQuarantined"}', value: 1}]

  - name: a replica has diverged
    interval: 1m
    input_series:
      - {series: 'meridian_replicas_diverged{cluster="c", instance="n1"}', values: '0x30 1x10'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 35m
        exp_samples: [{labels: '{alertname="MeridianReplicaDiverged"}', value: 1}]

  - name: leaders change every other minute
    interval: 1m
    input_series:
      - {series: 'meridian_raft_term{cluster="c", instance="n1"}', values: '4x30 5 5 6 6 7 7 8 8 9 9 10 10 11 11'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 42m
        exp_samples: [{labels: '{alertname="MeridianLeaderChangesOften"}', value: 1}]

  - name: a node does not keep up
    interval: 1m
    input_series:
      - {series: 'meridian_raft_committed_index{cluster="c", instance="n1"}', values: '0+1000x60'}
      - {series: 'meridian_raft_applied_index{cluster="c", instance="n1"}', values: '0+1000x60'}
      - {series: 'meridian_raft_applied_index{cluster="c", instance="n2"}', values: '0+1000x30 30000x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 43m
        exp_samples: [{labels: '{alertname="MeridianNodeBehind"}', value: 1}]

  - name: two nodes that run do not reach each other
    interval: 1m
    input_series:
      - {series: 'up{job="meridian", cluster="c", instance="n1"}', values: '1x60'}
      - {series: 'up{job="meridian", cluster="c", instance="n2"}', values: '1x60'}
      - {series: 'meridian_link_connected{cluster="c", instance="n1", peer="n2"}', values: '1x30 0x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 37m
        exp_samples: [{labels: '{alertname="MeridianLinkDown"}', value: 1}]

  - name: an upgrade was not finished
    interval: 1m
    input_series:
      - {series: 'meridian_node_info{cluster="c", instance="n1", version="1.0"}', values: '1x2000'}
      - {series: 'meridian_node_info{cluster="c", instance="n2", version="1.0"}', values: '1x30 _x1970'}
      - {series: 'meridian_node_info{cluster="c", instance="n2", version="1.1"}', values: '_x30 1x1970'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 1400m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 1480m
        exp_samples: [{labels: '{alertname="MeridianVersionsDiffer"}', value: 1}]

  - name: an alarm is raised
    interval: 1m
    input_series:
      - {series: 'meridian_store_alarms{cluster="c", instance="n1"}', values: '0x30 1x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 32m
        exp_samples: [{labels: '{alertname="MeridianAlarm"}', value: 1}]

  - name: the database grows to its quota
    interval: 1m
    input_series:
      - {series: 'meridian_store_size_bytes{cluster="c", instance="n1"}', values: '800x30 900x30'}
      - {series: 'meridian_store_quota_bytes{cluster="c", instance="n1"}', values: '1000x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 37m
        exp_samples: [{labels: '{alertname="MeridianDatabaseNearlyFull"}', value: 1}]

  - name: the disk becomes slow
    interval: 1m
    input_series:
      - {series: 'meridian_raft_fsync_seconds_bucket{cluster="c", instance="n1", le="0.25"}', values: '0+60x30 1800x30'}
      - {series: 'meridian_raft_fsync_seconds_bucket{cluster="c", instance="n1", le="0.5"}', values: '0+60x60'}
      - {series: 'meridian_raft_fsync_seconds_bucket{cluster="c", instance="n1", le="+Inf"}', values: '0+60x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 50m
        exp_samples: [{labels: '{alertname="MeridianDiskSlow"}', value: 1}]

  - name: writes become slow
    interval: 1m
    input_series:
      - {series: 'meridian_raft_batch_seconds_bucket{cluster="c", instance="n1", le="1.0"}', values: '0+60x30 1800x30'}
      - {series: 'meridian_raft_batch_seconds_bucket{cluster="c", instance="n1", le="2.5"}', values: '0+60x60'}
      - {series: 'meridian_raft_batch_seconds_bucket{cluster="c", instance="n1", le="+Inf"}', values: '0+60x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 50m
        exp_samples: [{labels: '{alertname="MeridianWritesSlow"}', value: 1}]

  - name: too many writes wait
    interval: 1m
    input_series:
      - {series: 'meridian_store_writes_pending{cluster="c", instance="n1"}', values: '20x30 30000x30'}
      - {series: 'meridian_store_writes_pending_limit{cluster="c", instance="n1"}', values: '50000x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 33m
        exp_samples: [{labels: '{alertname="MeridianWritesPending"}', value: 1}]

  - name: writes are given up
    interval: 1m
    input_series:
      - {series: 'meridian_store_writes_failed_total{cluster="c", instance="n1"}', values: '7x30 7+60x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 40m
        exp_samples: [{labels: '{alertname="MeridianWritesFail"}', value: 1}]

  - name: requests fail
    interval: 1m
    input_series:
      - {series: 'grpc_server_handled_total{cluster="c", instance="n1", grpc_code="OK"}', values: '0+600x60'}
      - {series: 'grpc_server_handled_total{cluster="c", instance="n1", grpc_code="Unavailable"}', values: '0x30 0+600x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 45m
        exp_samples: [{labels: '{alertname="MeridianRequestsFail"}', value: 1}]

  - name: a client is slower than what it watches
    interval: 1m
    input_series:
      - {series: 'meridian_store_watchers_fell_behind_total{cluster="c", instance="n1"}', values: '0x30 0+1x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 70m
        exp_samples: [{labels: '{alertname="MeridianWatchersBehind"}', value: 1}]

  - name: the disk fills
    interval: 1m
    input_series:
      - {series: 'meridian_disk_free_bytes{cluster="c", instance="n1"}', values: '300x30 50x30'}
      - {series: 'meridian_disk_size_bytes{cluster="c", instance="n1"}', values: '1000x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 37m
        exp_samples: [{labels: '{alertname="MeridianDiskNearlyFull"}', value: 1}]

  - name: a certificate ends in 13 days
    interval: 1m
    input_series:
      - {series: 'meridian_certificate_left_seconds{cluster="c", instance="n1"}', values: '1300000x30 1100000x90'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 95m
        exp_samples: [{labels: '{alertname="MeridianCertificateEnds"}', value: 1}]

  - name: a certificate ends tomorrow
    interval: 1m
    input_series:
      - {series: 'meridian_certificate_left_seconds{cluster="c", instance="n1"}', values: '1300000x30 90000x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 37m
        exp_samples: [{labels: '{alertname="MeridianCertificateEndsSoon"}', value: 1}]

  - name: connections are not closed
    interval: 1m
    input_series:
      - {series: 'process_open_fds{job="meridian", cluster="c", instance="n1"}', values: '300x30 60000x30'}
      - {series: 'process_max_fds{job="meridian", cluster="c", instance="n1"}', values: '65536x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 37m
        exp_samples: [{labels: '{alertname="MeridianFilesNearlyUsedUp"}', value: 1}]

  - name: the heap is too small
    interval: 1m
    input_series:
      - {series: 'jvm_gc_live_data_size_bytes{job="meridian", cluster="c", instance="n1"}', values: '50x30 95x30'}
      - {series: 'jvm_gc_max_data_size_bytes{job="meridian", cluster="c", instance="n1"}', values: '100x60'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 43m
        exp_samples: [{labels: '{alertname="MeridianMemoryTight"}', value: 1}]

  - name: a request meets a bug
    interval: 1m
    input_series:
      - {series: 'meridian_unexpected_errors_total{job="meridian", cluster="c", instance="n1"}', values: '0x30 1x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 33m
        exp_samples: [{labels: '{alertname="MeridianUnexpectedErrors"}', value: 1}]

  - name: garbage collection takes the time
    interval: 1m
    input_series:
      - {series: 'jvm_gc_pause_seconds_sum{job="meridian", cluster="c", instance="n1", cause="x"}', values: '0+1x30 30+20x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 50m
        exp_samples: [{labels: '{alertname="MeridianPausesLong"}', value: 1}]

  - name: a node allows unauthenticated access
    interval: 1m
    input_series:
      - {series: 'meridian_open_ports{cluster="c", instance="n1"}', values: '0x30 2x90'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 95m
        exp_samples: [{labels: '{alertname="MeridianPortsOpen"}', value: 1}]

  - name: a component has failed
    interval: 1m
    input_series:
      - {series: 'meridian_component_state{cluster="c", instance="n1", component="cache"}', values: '2x30 6x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 35m
        exp_samples: [{labels: '{alertname="MeridianComponentFailed"}', value: 1}]

  - name: a component lacks a replica
    interval: 1m
    input_series:
      - {series: 'meridian_component_state{cluster="c", instance="n1", component="cache"}', values: '2x30 5x30'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 45m
        exp_samples: [{labels: '{alertname="MeridianComponentDegraded"}', value: 1}]
