# SPDX-License-Identifier: GPL-2.0
#
# Prometheus alert rules for the metrics that paxos-metrics.timer writes.
# List this file under rule_files in prometheus.yml.
#
# An action names only commands that change nothing: a metric cannot tell which repair is safe.
groups:
  - name: paxos
    rules:
      - alert: PaxosGroupDown
        expr: paxos_up == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Group {{ $labels.group }} is configured on {{ $labels.instance }} but not running
          action: Run systemctl status paxos@{{ $labels.group }} on that host

      - alert: PaxosNoQuorum
        expr: paxos_failure_tolerance < 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} sees no working majority of group {{ $labels.group }}"
          action: Run paxosctl status {{ $labels.group }} on every host

      - alert: PaxosNodeUnhealthy
        expr: paxos_healthy == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.node }} of group {{ $labels.group }} needs attention
          action: Run paxosctl status {{ $labels.group }} on {{ $labels.instance }}

      - alert: PaxosGroupDegraded
        expr: paxos_degraded == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.group }} is degraded
          action: Run paxosctl status {{ $labels.group }} on {{ $labels.instance }}

      - alert: PaxosProcedureUnfinished
        expr: paxos_unfinished == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.group }} has an unfinished {{ $labels.procedure }}
          action: Run paxosctl status {{ $labels.group }} on {{ $labels.instance }}

      # The kind of fault may change while a link stays bad, so it is not part of the alert.
      - alert: PaxosBadLink
        expr: max without (fault) (paxos_bad_link) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The link from node {{ $labels.from }} to node {{ $labels.to }} of group {{ $labels.group }} is bad
          action: Run paxosctl status {{ $labels.group }} on {{ $labels.instance }}

      # A peer that answers at neither address is down, which PaxosGroupDegraded reports.
      - alert: PaxosNetworkLost
        expr: paxos_peer_address_up == 0 and ignoring (address) paxos_peer_address_up == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.peer }} of group {{ $labels.group }} does not answer at its {{ $labels.address }} address
          action: Run paxosctl status {{ $labels.group }} on {{ $labels.instance }}, and repair that network before the other one fails

      - alert: PaxosJournalFilling
        expr: paxos_journal_fullness_ratio > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The journal of group {{ $labels.group }} on {{ $labels.instance }} has used more than 80% of its space for values
          action: Run paxosctl status {{ $labels.group }} and paxosctl claim list {{ $labels.group }} on that host to see what holds back trimming. Never trim slots that an application has not saved

      - alert: PaxosSingleCopy
        expr: paxos_single_copy_slots > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Too few hosts have {{ $value }} acknowledged slots of group {{ $labels.group }}, which the tie-breaker on {{ $labels.instance }} had to trim
          action: Run paxosctl status {{ $labels.group }} on that host to see the slots. Bring back or replace the missing server, and back up a running one

      # Every node exports these for all members.
      - alert: PaxosApplicationError
        expr: max without (instance, node) (paxos_application_error) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Application {{ $labels.application }} on node {{ $labels.member }} of group {{ $labels.group }} reports an error
          action: Run paxosctl status {{ $labels.group }} on any host

      - alert: PaxosApplicationDiverged
        expr: max without (instance, node) (paxos_application_diverged) == 1
        labels: {severity: critical}
        annotations:
          summary: The state of {{ $labels.application }} on node {{ $labels.member }} of group {{ $labels.group }} differs from another host's
          action: Run paxosctl status {{ $labels.group }} on any host, and delete nothing

      - alert: PaxosLeaderUnstable
        expr: increase(paxos_leader_changes_total[10m]) > 3
        labels: {severity: warning}
        annotations:
          summary: The leader of group {{ $labels.group }} keeps changing
          action: Check the network, the disks and the load of the hosts

      # node_exporter keeps serving the last file, whatever its age.
      - alert: PaxosMetricsStale
        expr: abs(timestamp(paxos_metrics_timestamp_seconds) - paxos_metrics_timestamp_seconds) > 120
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The Paxos metrics of {{ $labels.instance }} are out of date
          action: Run systemctl status paxos-metrics.timer paxos-metrics.service, and check the clock

      - alert: PaxosMetricsMissing
        expr: max_over_time(paxos_metrics_timestamp_seconds[1d]) unless paxos_metrics_timestamp_seconds
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} no longer reports Paxos metrics"
          action: Check the host and its node_exporter, and run systemctl status paxos-metrics.service

  - name: paxos-locks
    rules:
      # A lock that no host requests has no metrics, so the second part remembers it for a day.
      - alert: PaxosLockNoHolder
        expr: min by (group, lock) (paxos_lock_held) == 0
          or (max by (group, lock) (max_over_time(paxos_lock_standbys[1d])) > 0
              unless on (group, lock) paxos_lock_held)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Lock {{ $labels.lock }} of group {{ $labels.group }} has no running holder"
          action: Run paxosctl locks {{ $labels.group }}

      - alert: PaxosLockNoStandby
        expr: max by (group, lock) (paxos_lock_standbys) == 0 and min by (group, lock) (paxos_lock_held) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "No other host can take over lock {{ $labels.lock }} of group {{ $labels.group }}"
          action: Run paxosctl locks {{ $labels.group }}

      - alert: PaxosLockHolderKilled
        expr: increase(paxos_lock_fenced_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has killed a lock holder of group {{ $labels.group }}"
          action: Run dmesg | grep paxos_lock on that host

      - alert: PaxosLockHolderOverdue
        expr: increase(paxos_lock_overdue_total[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: A killed lock holder on {{ $labels.instance }} outlived its margin
          action: Check the protected resource, because the holder's I/O may have overlapped the next holder

      - alert: PaxosLockEvicted
        expr: increase(paxos_lock_evictions_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.group }} removed a lock request because its host had failed or its node had stopped
          action: Run paxosctl status {{ $labels.group }}

      # The maximum never falls while the group runs, so only a new maximum raises the alert.
      - alert: PaxosLockRenewalSlow
        expr: paxos_lock_renewal_gap_max_seconds > 4 and changes(paxos_lock_renewal_gap_max_seconds[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: A renewal on {{ $labels.instance }} came close to the end of the default lease
          action: Check the network and the disks of group {{ $labels.group }}, or use a longer --lease
