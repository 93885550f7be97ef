# Alert rules for Prometheus. Each cluster is a scrape job of its own; see docs/monitoring.md.
groups:
  - name: raft-lock
    rules:
      - alert: RaftLockNoLeader
        expr: max by (job) (raftlock_leading) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has no leader and grants no locks, so bring back a majority of its nodes."

      - alert: RaftLockClusterDown
        expr: max by (job) (up) == 0 and on (job) max_over_time(raftlock_term[1d])
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No node of {{ $labels.job }} answers Prometheus, so check their processes and the network."

      - alert: RaftLockPeerUnreachable
        expr: min by (job, peer) (raftlock_peer_reachable) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The leader of {{ $labels.job }} does not reach {{ $labels.peer }}, so start or replace that node before another fails."

      - alert: RaftLockNodeBehind
        expr: raftlock_applied_index < on (job) group_left max by (job) (raftlock_applied_index offset 2m)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is more than two minutes behind the others, so check its disk and its network."

      - alert: RaftLockFrequentElections
        expr: max by (job) (increase(raftlock_elections_total[15m])) > 5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has had more than five elections in 15 minutes, so look for long pauses, slow disks and packet loss."

      - alert: RaftLockSlowDisk
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(raftlock_log_sync_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than 1 % of the log syncs of {{ $labels.instance }} take over 100 ms, so give it a disk of its own."

      - alert: RaftLockSlowCommits
        expr: histogram_quantile(0.99, sum by (job, le) (rate(raftlock_commit_seconds_bucket[5m]))) > 0.25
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
          summary: "The state takes more than 80 % of the limit of {{ $labels.instance }}, so free locks or add heap before new ones are refused."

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
        expr: sum by (job) (rate(raftlock_refused_busy_total[2m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} keeps refusing requests as BUSY, so find the client that floods it or give the leader more resources."

      - alert: RaftLockSessionsExpire
        expr: sum by (job) (increase(raftlock_sessions_ended_total{reason="expired"}[10m])) > 3
        labels: {severity: warning}
        annotations:
          summary: "More than three sessions of {{ $labels.job }} have expired in 10 minutes, so look for clients that crash, pause or are cut off."

      - alert: RaftLockLongQueue
        expr: max by (job) (raftlock_longest_queue and raftlock_leading == 1) > 100
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than 100 callers wait for one lock of {{ $labels.job }}, so find its holder with raft-lock graph."

      - alert: RaftLockSlowAcquires
        expr: histogram_quantile(0.99, sum by (job, le) (rate(raftlock_acquire_seconds_bucket[5m]))) > 10
        for: 10m
        labels: {severity: info}
        annotations:
          summary: "More than 1 % of the acquires of {{ $labels.job }} wait over 10 s, so look for locks that are held too long."

      - alert: RaftLockMixedVersions
        expr: count by (job) (count by (job, version) (raftlock_version)) > 1
        for: 30m
        labels: {severity: info}
        annotations:
          summary: "The nodes of {{ $labels.job }} run different versions, so finish the upgrade."
