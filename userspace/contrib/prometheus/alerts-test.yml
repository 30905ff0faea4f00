# SPDX-License-Identifier: GPL-2.0
#
# Unit tests of alerts.yml, which tests/system/alerts runs with promtool test rules.
# Each check lists all alerts that are firing.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: a healthy host raises no alert
    interval: 1m
    input_series:
      - {series: 'paxos_up{instance="h1",group="kv"}', values: '1x30'}
      - {series: 'paxos_metrics_timestamp_seconds{instance="h1"}', values: '0+60x30'}
      - {series: 'paxos_failure_tolerance{instance="h1",group="kv",node="1"}', values: '0x30'}
      - {series: 'paxos_healthy{instance="h1",group="kv",node="1"}', values: '1x30'}
      - {series: 'paxos_degraded{instance="h1",group="kv",node="1"}', values: '0x30'}
      - {series: 'paxos_peer_address_up{instance="h1",group="kv",node="1",peer="2",address="first"}', values: '1x30'}
      - {series: 'paxos_peer_address_up{instance="h1",group="kv",node="1",peer="2",address="second"}', values: '1x30'}
      - {series: 'paxos_journal_used_bytes{instance="h1",group="kv",node="1"}', values: '80x30'}
      - {series: 'paxos_journal_size_bytes{instance="h1",group="kv",node="1"}', values: '100x30'}
      - {series: 'paxos_leader_changes_total{instance="h1",group="kv",node="1"}', values: '7x20 8x10'}
      - {series: 'paxos_lock_fenced_total{instance="h1",group="kv",node="1"}', values: '1x30'}
      - {series: 'paxos_lock_overdue_total{instance="h1",group="kv",node="1"}', values: '1x30'}
      - {series: 'paxos_lock_evictions_total{instance="h1",group="kv",node="1"}', values: '1x30'}
      - {series: 'paxos_lock_renewal_gap_max_seconds{instance="h1",group="kv",node="1"}', values: '1x20 4x10'}
    promql_expr_test:
      - {expr: &firing 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 25m, exp_samples: []}

  - name: a restart raises no alert, but a group that stays down does
    interval: 1m
    input_series:
      - {series: 'paxos_up{instance="h1",group="kv"}', values: '1 0 1 0x9'}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: []}
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - {expr: *firing, eval_time: 5m, exp_samples: [{labels: '{alertname="PaxosGroupDown"}', value: 1}]}

  - name: no quorum
    interval: 1m
    input_series:
      - {series: 'paxos_failure_tolerance{instance="h1",group="kv",node="1"}', values: '0 -1 -1 1'}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: []}
      - {expr: *firing, eval_time: 2m, exp_samples: [{labels: '{alertname="PaxosNoQuorum"}', value: 1}]}
      - {expr: *firing, eval_time: 3m, exp_samples: []}

  - name: an unhealthy node
    interval: 1m
    input_series:
      - {series: 'paxos_healthy{instance="h1",group="kv",node="1"}', values: '1 0 0'}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: []}
      - {expr: *firing, eval_time: 2m, exp_samples: [{labels: '{alertname="PaxosNodeUnhealthy"}', value: 1}]}

  - name: an application keeps reporting an error
    interval: 1m
    input_series:
      - {series: 'paxos_application_error{instance="h1",group="kv",node="1",application="redis",member="2"}', values: '1x10'}
      - {series: 'paxos_application_error{instance="h2",group="kv",node="2",application="redis",member="2"}', values: '1x10'}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - {expr: *firing, eval_time: 10m, exp_samples: [{labels: '{alertname="PaxosApplicationError"}', value: 1}]}

  - name: states differ
    interval: 1m
    input_series:
      - {series: 'paxos_application_diverged{instance="h1",group="kv",node="1",application="redis",member="2"}', values: '0 1'}
    promql_expr_test:
      - {expr: *firing, eval_time: 0m, exp_samples: []}
      - {expr: *firing, eval_time: 1m, exp_samples: [{labels: '{alertname="PaxosApplicationDiverged"}', value: 1}]}

  - name: a degraded group
    interval: 1m
    input_series:
      - {series: 'paxos_degraded{instance="h1",group="kv",node="1"}', values: '1x10'}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - {expr: *firing, eval_time: 10m, exp_samples: [{labels: '{alertname="PaxosGroupDegraded"}', value: 1}]}

  - name: a key rotation does not finish
    interval: 1m
    input_series:
      - {series: 'paxos_unfinished{instance="h1",group="kv",node="1",procedure="key-rotation"}', values: '1x10 0'}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - {expr: *firing, eval_time: 10m, exp_samples: [{labels: '{alertname="PaxosProcedureUnfinished"}', value: 1}]}
      - {expr: *firing, eval_time: 11m, exp_samples: []}

  - name: a link stays bad while its fault changes
    interval: 1m
    input_series:
      - {series: 'paxos_bad_link{instance="h1",group="kv",node="1",from="1",to="2",fault="loss"}', values: '1 1 1 stale'}
      - {series: 'paxos_bad_link{instance="h1",group="kv",node="1",from="1",to="2",fault="delay"}', values: '_ _ _ 1 1 1 stale'}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - {expr: *firing, eval_time: 5m, exp_samples: [{labels: '{alertname="PaxosBadLink"}', value: 1}]}
      - {expr: *firing, eval_time: 6m, exp_samples: []}
    alert_rule_test:
      - eval_time: 5m
        alertname: PaxosBadLink
        exp_alerts:
          - exp_labels: {severity: warning, instance: h1, group: kv, node: 1, from: 1, to: 2}
            exp_annotations:
              summary: The link from node 1 to node 2 of group kv is bad
              action: Run paxosctl status kv on h1

  - name: the second network is lost
    interval: 1m
    input_series:
      - {series: 'paxos_peer_address_up{instance="h1",group="kv",node="1",peer="2",address="first"}', values: '1x6'}
      - {series: 'paxos_peer_address_up{instance="h1",group="kv",node="1",peer="2",address="second"}', values: '1 0x5'}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m, exp_samples: []}
      - {expr: *firing, eval_time: 6m, exp_samples: [{labels: '{alertname="PaxosNetworkLost"}', value: 1}]}
    alert_rule_test:
      - eval_time: 6m
        alertname: PaxosNetworkLost
        exp_alerts:
          - exp_labels: {severity: warning, instance: h1, group: kv, node: 1, peer: 2, address: second}
            exp_annotations:
              summary: Node 2 of group kv does not answer at its second address
              action: Run paxosctl status kv on h1, and repair that network before the other one fails

  - name: the first network is lost
    interval: 1m
    input_series:
      - {series: 'paxos_peer_address_up{instance="h1",group="kv",node="1",peer="2",address="first"}', values: '0x5'}
      - {series: 'paxos_peer_address_up{instance="h1",group="kv",node="1",peer="2",address="second"}', values: '1x5'}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m, exp_samples: [{labels: '{alertname="PaxosNetworkLost"}', value: 1}]}

  - name: a peer that is down is not a lost network
    interval: 1m
    input_series:
      - {series: 'paxos_peer_address_up{instance="h1",group="kv",node="1",peer="2",address="first"}', values: '0x9'}
      - {series: 'paxos_peer_address_up{instance="h1",group="kv",node="1",peer="2",address="second"}', values: '0x9'}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}

  - name: one journal passes 80%, and another does not
    interval: 1m
    input_series:
      - {series: 'paxos_journal_fullness_ratio{instance="h1",group="kv",node="1"}', values: '0.81x10'}
      - {series: 'paxos_journal_fullness_ratio{instance="h2",group="kv",node="2"}', values: '0.8x10'}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - {expr: *firing, eval_time: 10m, exp_samples: [{labels: '{alertname="PaxosJournalFilling"}', value: 1}]}

  - name: a large journal nears the limit of its slots
    interval: 1m
    input_series:
      - {series: 'paxos_journal_fullness_ratio{instance="h1",group="kv",node="1"}', values: '0.99x10'}
      - {series: 'paxos_journal_used_bytes{instance="h1",group="kv",node="1"}', values: '900000000x10'}
      - {series: 'paxos_journal_size_bytes{instance="h1",group="kv",node="1"}', values: '2000000000000x10'}
    promql_expr_test:
      - {expr: *firing, eval_time: 10m, exp_samples: [{labels: '{alertname="PaxosJournalFilling"}', value: 1}]}

  - name: a tie-breaker gives up the second copy
    interval: 1m
    input_series:
      - {series: 'paxos_single_copy_slots{instance="h3",group="kv",node="3"}', values: '0 0 40 80'}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: []}
      - {expr: *firing, eval_time: 3m, exp_samples: [{labels: '{alertname="PaxosSingleCopy"}', value: 1}]}

  - name: the leader keeps changing
    interval: 1m
    input_series:
      - {series: 'paxos_leader_changes_total{instance="h1",group="kv",node="1"}', values: '0x10 1 2 3 4'}
    promql_expr_test:
      - {expr: *firing, eval_time: 12m, exp_samples: []}
      - {expr: *firing, eval_time: 14m, exp_samples: [{labels: '{alertname="PaxosLeaderUnstable"}', value: 1}]}

  - name: node_exporter keeps serving a healthy file that is no longer updated
    interval: 1m
    input_series:
      - {series: 'paxos_metrics_timestamp_seconds{instance="h1"}', values: '0 60 120x9'}
      - {series: 'paxos_healthy{instance="h1",group="kv",node="1"}', values: '1x11'}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m, exp_samples: []}
      - {expr: *firing, eval_time: 6m, exp_samples: [{labels: '{alertname="PaxosMetricsStale"}', value: 1}]}

  - name: a file from the future is stale too
    interval: 1m
    input_series:
      - {series: 'paxos_metrics_timestamp_seconds{instance="h1"}', values: '9000x3'}
    promql_expr_test:
      - {expr: *firing, eval_time: 3m, exp_samples: [{labels: '{alertname="PaxosMetricsStale"}', value: 1}]}

  - name: the file disappears
    interval: 1m
    input_series:
      - {series: 'paxos_metrics_timestamp_seconds{instance="h1"}', values: '0 60 stale'}
    promql_expr_test:
      - {expr: *firing, eval_time: 6m, exp_samples: []}
      - {expr: *firing, eval_time: 7m, exp_samples: [{labels: '{alertname="PaxosMetricsMissing"}', value: 1}]}
      - {expr: *firing, eval_time: 60m, exp_samples: [{labels: '{alertname="PaxosMetricsMissing"}', value: 1}]}

  - name: one host knows that the holder is dead
    interval: 1m
    input_series:
      - {series: 'paxos_lock_held{instance="h1",group="kv",node="1",lock="www"}', values: '1 0x3 1'}
      - {series: 'paxos_lock_held{instance="h2",group="kv",node="2",lock="www"}', values: '1x5'}
    promql_expr_test:
      - {expr: *firing, eval_time: 2m, exp_samples: []}
      - {expr: *firing, eval_time: 3m, exp_samples: [{labels: '{alertname="PaxosLockNoHolder"}', value: 1}]}
      - {expr: *firing, eval_time: 5m, exp_samples: []}

  - name: a service is stopped on all hosts, and a job ends
    interval: 1m
    input_series:
      - {series: 'paxos_lock_held{instance="h1",group="kv",node="1",lock="www"}', values: '1x5 stale'}
      - {series: 'paxos_lock_standbys{instance="h1",group="kv",node="1",lock="www"}', values: '1x5 stale'}
      - {series: 'paxos_lock_held{instance="h1",group="kv",node="1",lock="job"}', values: '1 stale'}
      - {series: 'paxos_lock_standbys{instance="h1",group="kv",node="1",lock="job"}', values: '0 stale'}
    promql_expr_test:
      - {expr: *firing, eval_time: 7m, exp_samples: []}
      - {expr: *firing, eval_time: 8m, exp_samples: [{labels: '{alertname="PaxosLockNoHolder"}', value: 1}]}

  - name: a lock has no standby
    interval: 1m
    input_series:
      - {series: 'paxos_lock_held{instance="h1",group="kv",node="1",lock="www"}', values: '1x20'}
      - {series: 'paxos_lock_standbys{instance="h1",group="kv",node="1",lock="www"}', values: '1 0x19'}
    promql_expr_test:
      - {expr: *firing, eval_time: 15m, exp_samples: []}
      - {expr: *firing, eval_time: 16m, exp_samples: [{labels: '{alertname="PaxosLockNoStandby"}', value: 1}]}

  - name: a holder is killed
    interval: 1m
    input_series:
      - {series: 'paxos_lock_fenced_total{instance="h1",group="kv",node="1"}', values: '0 0 1x15'}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: []}
      - {expr: *firing, eval_time: 2m, exp_samples: [{labels: '{alertname="PaxosLockHolderKilled"}', value: 1}]}
      - {expr: *firing, eval_time: 15m, exp_samples: []}

  - name: a killed holder is overdue
    interval: 1m
    input_series:
      - {series: 'paxos_lock_overdue_total{instance="h1",group="kv",node="1"}', values: '0 0 1'}
    promql_expr_test:
      - {expr: *firing, eval_time: 2m, exp_samples: [{labels: '{alertname="PaxosLockHolderOverdue"}', value: 1}]}

  - name: a request is evicted
    interval: 1m
    input_series:
      - {series: 'paxos_lock_evictions_total{instance="h1",group="kv",node="1"}', values: '0 0 1'}
    promql_expr_test:
      - {expr: *firing, eval_time: 2m, exp_samples: [{labels: '{alertname="PaxosLockEvicted"}', value: 1}]}

  - name: a slow renewal raises an alert that ends
    interval: 1m
    input_series:
      - {series: 'paxos_lock_renewal_gap_max_seconds{instance="h1",group="kv",node="1"}', values: '2 4.5x20'}
    promql_expr_test:
      - {expr: *firing, eval_time: 0m, exp_samples: []}
      - {expr: *firing, eval_time: 1m, exp_samples: [{labels: '{alertname="PaxosLockRenewalSlow"}', value: 1}]}
      - {expr: *firing, eval_time: 15m, exp_samples: []}
