# Alert rules for Prometheus. Give each cluster its own scrape job or namespace; see docs/operate/monitoring.md.
groups:
  - name: raft-lock
    rules:
      - alert: RaftLockNoLeader
        expr: max by (job, namespace) (raftlock_leading) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has no leader and grants no locks, so bring back a majority of its nodes."

      - alert: RaftLockCannotGrant
        expr: max by (job, namespace) (raftlock_can_grant) == 0 and max by (job, namespace) (raftlock_leading) == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has a leader but cannot grant locks, so run raft-lock status to see why."

      - alert: RaftLockLogLinesDropped
        expr: increase(raftlock_log_lines_dropped_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} drops log lines, so check whatever reads its output."

      - alert: RaftLockClusterDown
        expr: max by (job, namespace) (max_over_time(raftlock_term[1d])) unless on (job, namespace) up == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No node of {{ $labels.job }} answers Prometheus, so check their processes and the network."

      - alert: RaftLockSeveralLeaders
        expr: >-
          count by (job, namespace, cluster_name) (
            (raftlock_leading == 1) * on (job, namespace, instance) group_left (cluster_name) raftlock_cluster
            or on (job, namespace, instance) raftlock_leading == 1
          ) > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has more than one leader and may grant a lock twice, so run raft-lock status and stop all but one cluster."

      - alert: RaftLockSeveralClusters
        expr: count by (job, namespace, cluster_name) (count by (job, namespace, cluster_name, cluster_id) (raftlock_cluster)) > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The nodes of {{ $labels.job }} belong to different clusters, so run raft-lock status and stop all but one cluster."

      - alert: RaftLockPeerUnreachable
        expr: min by (job, namespace, peer) (raftlock_peer_reachable) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The leader of {{ $labels.job }} cannot reach {{ $labels.peer }}, so start or replace that node before another fails."

      - alert: RaftLockFailureToleranceLow
        expr: max by (job, namespace) (raftlock_failure_tolerance < raftlock_configured_failure_tolerance and raftlock_leading == 1)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} tolerates fewer failures than it should, so bring back the members that raft-lock status names."

      - alert: RaftLockMemberAwaited
        expr: max by (job, namespace) (raftlock_awaited_members and raftlock_leading == 1) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A member of {{ $labels.job }} is still not a voter, so start it with an empty data directory or remove it."

      - alert: RaftLockVoterDead
        expr: max by (job, namespace, peer) (max_over_time(raftlock_peer_reachable[2m])) == 0
        for: 30m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.peer }} of {{ $labels.job }} has been down for half an hour but still counts as a voter, so start it or run raft-lock members remove."

      - alert: RaftLockTargetMissing
        expr: max by (job, namespace) (raftlock_voters and raftlock_leading == 1) > count by (job, namespace) (raftlock_term)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus scrapes fewer nodes of {{ $labels.job }} than it has voters, so look for a node or a target that is gone."

      - alert: RaftLockClientAddressMismatch
        expr: max by (job, namespace) (raftlock_client_address_mismatches) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A node of {{ $labels.job }} disagrees with the cluster about its client address, so correct the one that raft-lock status names."

      - alert: RaftLockNodeBehind
        expr: raftlock_applied_index < on (job, namespace) group_left max by (job, namespace) (raftlock_applied_index offset 2m)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is more than two minutes behind the others, so check its disk and its network."

      - alert: RaftLockFrequentElections
        expr: max by (job, namespace) (increase(raftlock_elections_total[15m])) > 5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has had more than five elections in 15 minutes, so look for long pauses, slow disks and packet loss."

      - alert: RaftLockSlowDisk
        expr: histogram_quantile(0.99, sum by (job, namespace, instance, le) (rate(raftlock_log_sync_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than 1 % of the log syncs of {{ $labels.instance }} take over 100 ms, so give it a dedicated disk."

      - alert: RaftLockSlowCommits
        expr: histogram_quantile(0.99, sum by (job, namespace, le) (rate(raftlock_commit_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than 1 % of the commits of {{ $labels.job }} take over 250 ms, so check the disks and the network between its nodes."

      - alert: RaftLockLowDiskSpace
        expr: raftlock_disk_free_bytes >= 0 < 2^30
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has less than 1 GiB free, so make room before a failed write stops it."

      - alert: RaftLockStateNearLimit
        expr: raftlock_state_bytes / raftlock_state_limit_bytes > 0.8
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The state uses more than 80 % of the limit of {{ $labels.instance }}, so free locks or add heap before new ones are refused."

      - alert: RaftLockSnapshotsFail
        expr: increase(raftlock_snapshots_failed_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write snapshots and keeps filling its disk, so read the reason in its log."

      - alert: RaftLockSnapshotOld
        expr: raftlock_snapshot_age_seconds > 3600 and delta(raftlock_applied_index[1h]) > 10000
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} applies entries but has taken no snapshot for an hour, so check snapshot.interval and its log."

      - alert: RaftLockOverloaded
        expr: sum by (job, namespace) (rate(raftlock_refused_busy_total[2m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} keeps refusing requests as BUSY, so find the client that floods it or give the leader more resources."

      - alert: RaftLockSessionsExpire
        expr: sum by (job, namespace) (increase(raftlock_sessions_ended_total{reason="expired"}[10m])) > 3
        labels: {severity: warning}
        annotations:
          summary: "More than three sessions of {{ $labels.job }} have expired in 10 minutes, so look for clients that crash, pause or are cut off."

      - alert: RaftLockHoldsLost
        expr: sum by (job, namespace, reason) (increase(raftlock_holds_lost_total[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "A client of {{ $labels.job }} has lost a lock ({{ $labels.reason }}), so run raft-lock history --lost to see which."

      - alert: RaftLockRedisRefusals
        expr: increase(raftlock_redis_policy_refusals_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses Redis commands and a library may hide that, so read the reason in the node's log."

      - alert: RaftLockLongQueue
        expr: max by (job, namespace) (raftlock_longest_queue and raftlock_leading == 1) > 100
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than 100 callers wait for one lock of {{ $labels.job }}, so find its holder with raft-lock graph."

      - alert: RaftLockSlowAcquires
        expr: histogram_quantile(0.99, sum by (job, namespace, le) (rate(raftlock_acquire_seconds_bucket[5m]))) > 10
        for: 10m
        labels: {severity: info}
        annotations:
          summary: "More than 1 % of the acquires of {{ $labels.job }} wait over 10 s, so look for locks that are held too long."

      - alert: RaftLockCertificateExpiring
        expr: raftlock_tls_certificate_expiring == 1 and raftlock_tls_certificate_expiry_timestamp_seconds > time()
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires soon, so renew it."

      - alert: RaftLockCertificateExpired
        expr: raftlock_tls_certificate_expiry_timestamp_seconds <= time()
        labels: {severity: critical}
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} has expired and new connections fail, so renew it."

      - alert: RaftLockCertificateRefused
        expr: raftlock_tls_renewal_refused == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} rejects its renewed certificate and keeps the old one, so read the reason in its log."

      - alert: RaftLockMixedVersions
        expr: count by (job, namespace) (count by (job, namespace, version) (raftlock_version)) > 1
        for: 30m
        labels: {severity: info}
        annotations:
          summary: "The nodes of {{ $labels.job }} run different versions, so finish the upgrade."
