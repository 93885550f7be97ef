# promtool test rules alerts-test.yml
# Each alert is silent after 20 minutes that give no reason for it, and fires after 40.
rule_files: [alerts.yml, stuck-lock-alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'raftlock_leading{job="locks", instance="n1"}', values: 1x20 0x20}
      - {series: 'raftlock_leading{job="locks", instance="n2"}', values: 0x40}
    alert_rule_test:
      - {alertname: RaftLockNoLeader, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockNoLeader
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: critical, job: locks}
            exp_annotations:
              summary: locks has no leader and grants no locks, so bring back a majority of its nodes.

  - interval: 1m
    input_series:
      - {series: 'up{job="locks", instance="n1"}', values: 1x20 0x20}
      - {series: 'up{job="locks", instance="n2"}', values: 0x40}
      - {series: 'raftlock_term{job="locks", instance="n1"}', values: 3x20 stale}
      - {series: 'up{job="other", instance="web"}', values: 0x40}
    alert_rule_test:
      - {alertname: RaftLockClusterDown, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockClusterDown
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: critical, job: locks}
            exp_annotations:
              summary: No node of locks answers Prometheus, so check their processes and the network.

  - interval: 1m
    input_series:
      - {series: 'raftlock_peer_reachable{job="locks", instance="n1", peer="n2"}', values: 1x20 0x20}
    alert_rule_test:
      - {alertname: RaftLockPeerUnreachable, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockPeerUnreachable
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks, peer: n2}
            exp_annotations:
              summary: The leader of locks cannot reach n2, so start or replace that node before another fails.

  - interval: 1m
    input_series:
      - {series: 'raftlock_applied_index{job="locks", instance="n1"}', values: 0+1000x20 20000x20}
      - {series: 'raftlock_applied_index{job="locks", instance="n2"}', values: 900+1000x40}
    alert_rule_test:
      - {alertname: RaftLockNodeBehind, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockNodeBehind
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks, instance: n1}
            exp_annotations:
              summary: n1 is more than two minutes behind the others, so check its disk and its network.

  - interval: 1m
    input_series:
      - {series: 'raftlock_elections_total{job="locks", instance="n1"}', values: 1x15 2 3 4 4 4+1x20}
    alert_rule_test:
      - {alertname: RaftLockFrequentElections, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockFrequentElections
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks}
            exp_annotations:
              summary: locks has had more than five elections in 15 minutes, so look for long pauses, slow disks and packet loss.

  - interval: 1m
    input_series:
      - {series: 'raftlock_log_sync_seconds_bucket{job="locks", instance="n1", le="0.1"}', values: 0+60x20 1200x20}
      - {series: 'raftlock_log_sync_seconds_bucket{job="locks", instance="n1", le="0.25"}', values: 0+60x40}
      - {series: 'raftlock_log_sync_seconds_bucket{job="locks", instance="n1", le="+Inf"}', values: 0+60x40}
    alert_rule_test:
      - {alertname: RaftLockSlowDisk, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockSlowDisk
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks, instance: n1}
            exp_annotations:
              summary: More than 1 % of the log syncs of n1 take over 100 ms, so give it a dedicated disk.

  - interval: 1m
    input_series:
      - {series: 'raftlock_commit_seconds_bucket{job="locks", instance="n1", le="0.25"}', values: 0+60x20 1200x20}
      - {series: 'raftlock_commit_seconds_bucket{job="locks", instance="n1", le="0.5"}', values: 0+60x40}
      - {series: 'raftlock_commit_seconds_bucket{job="locks", instance="n1", le="+Inf"}', values: 0+60x40}
    alert_rule_test:
      - {alertname: RaftLockSlowCommits, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockSlowCommits
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks}
            exp_annotations:
              summary: More than 1 % of the commits of locks take over 250 ms, so check the disks and the network between its nodes.

  - interval: 1m
    input_series:
      - {series: 'raftlock_disk_free_bytes{job="locks", instance="n1"}', values: 2000000000x20 500000000x20}
      - {series: 'raftlock_disk_free_bytes{job="locks", instance="n2"}', values: -1x40}
    alert_rule_test:
      - {alertname: RaftLockLowDiskSpace, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockLowDiskSpace
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks, instance: n1}
            exp_annotations:
              summary: n1 has less than 1 GiB free, so make room before a failed write stops it.

  - interval: 1m
    input_series:
      - {series: 'raftlock_state_bytes{job="locks", instance="n1"}', values: 790x20 810x20}
      - {series: 'raftlock_state_limit_bytes{job="locks", instance="n1"}', values: 1000x41}
    alert_rule_test:
      - {alertname: RaftLockStateNearLimit, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockStateNearLimit
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks, instance: n1}
            exp_annotations:
              summary: The state uses more than 80 % of the limit of n1, so free locks or add heap before new ones are refused.

  - interval: 1m
    input_series:
      - {series: 'raftlock_snapshots_failed_total{job="locks", instance="n1"}', values: 0x30 1x10}
    alert_rule_test:
      - {alertname: RaftLockSnapshotsFail, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockSnapshotsFail
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks, instance: n1}
            exp_annotations:
              summary: n1 cannot write snapshots and keeps filling its disk, so read the reason in its log.

  - interval: 1m
    input_series:
      - {series: 'raftlock_snapshot_age_seconds{job="locks", instance="n1"}', values: 4000+60x40}
      - {series: 'raftlock_applied_index{job="locks", instance="n1"}', values: 0+10x20 20000+10000x20}
    alert_rule_test:
      - {alertname: RaftLockSnapshotOld, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockSnapshotOld
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks, instance: n1}
            exp_annotations:
              summary: n1 applies entries but has taken no snapshot for an hour, so check snapshot.interval and its log.

  - interval: 1m
    input_series:
      - {series: 'raftlock_refused_busy_total{job="locks", instance="n1"}', values: 0+10x20 800+600x20}
    alert_rule_test:
      - {alertname: RaftLockOverloaded, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockOverloaded
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks}
            exp_annotations:
              summary: locks keeps refusing requests as BUSY, so find the client that floods it or give the leader more resources.

  - interval: 1m
    input_series:
      - {series: 'raftlock_sessions_ended_total{job="locks", instance="n1", reason="expired"}', values: 0x20 1+1x20}
      - {series: 'raftlock_sessions_ended_total{job="locks", instance="n1", reason="closed"}', values: 0+50x40}
    alert_rule_test:
      - {alertname: RaftLockSessionsExpire, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockSessionsExpire
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks}
            exp_annotations:
              summary: More than three sessions of locks have expired in 10 minutes, so look for clients that crash, pause or are cut off.

  - interval: 1m
    input_series:
      - {series: 'raftlock_holds_lost_total{job="locks", instance="n1", reason="session_expired"}', values: 0x20 1x20}
      - {series: 'raftlock_holds_lost_total{job="locks", instance="n1", reason="forced"}', values: 3x40}
    alert_rule_test:
      - {alertname: RaftLockHoldsLost, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockHoldsLost
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks, reason: session_expired}
            exp_annotations:
              summary: A client of locks has lost a lock (session_expired), so run raft-lock history --lost to see which.
      - {alertname: RaftLockHoldsLost, eval_time: 40m, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'raftlock_redis_policy_refusals_total{job="locks", instance="n1"}', values: 2x20 3x20}
    alert_rule_test:
      - {alertname: RaftLockRedisRefusals, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockRedisRefusals
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks, instance: n1}
            exp_annotations:
              summary: n1 refuses Redis commands and a library may hide that, so read the reason in the node's log.

  - interval: 1m
    input_series:
      - {series: 'raftlock_longest_queue{job="locks", instance="n1"}', values: 100x20 101x20}
      - {series: 'raftlock_leading{job="locks", instance="n1"}', values: 1x40}
    alert_rule_test:
      - {alertname: RaftLockLongQueue, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockLongQueue
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks}
            exp_annotations:
              summary: More than 100 callers wait for one lock of locks, so find its holder with raft-lock graph.

  - interval: 1m
    input_series:
      - {series: 'raftlock_acquire_seconds_bucket{job="locks", instance="n1", le="10.0"}', values: 0+60x20 1200x20}
      - {series: 'raftlock_acquire_seconds_bucket{job="locks", instance="n1", le="30.0"}', values: 0+60x40}
      - {series: 'raftlock_acquire_seconds_bucket{job="locks", instance="n1", le="+Inf"}', values: 0+60x40}
    alert_rule_test:
      - {alertname: RaftLockSlowAcquires, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockSlowAcquires
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: info, job: locks}
            exp_annotations:
              summary: More than 1 % of the acquires of locks wait over 10 s, so look for locks that are held too long.

  - interval: 1m
    input_series:
      - {series: 'raftlock_version{job="locks", instance="n1", version="1"}', values: 1x40}
      - {series: 'raftlock_version{job="locks", instance="n2", version="2"}', values: 1x40}
    alert_rule_test:
      - {alertname: RaftLockMixedVersions, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockMixedVersions
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: info, job: locks}
            exp_annotations:
              summary: The nodes of locks run different versions, so finish the upgrade.

  # An election at 10 minutes, a cluster with another name, and one in another namespace give no alert.
  - interval: 1m
    input_series:
      - {series: 'raftlock_leading{job="locks", instance="n1"}', values: 1x10 0x9 1x20}
      - {series: 'raftlock_leading{job="locks", instance="n2"}', values: 0x9 1x30}
      - {series: 'raftlock_leading{job="locks", instance="n3"}', values: 1x40}
      - {series: 'raftlock_leading{job="locks", instance="n1", namespace="other"}', values: 1x40}
      - {series: 'raftlock_cluster{job="locks", instance="n1", cluster_name="main", cluster_id="a"}', values: 1x40}
      - {series: 'raftlock_cluster{job="locks", instance="n2", cluster_name="main", cluster_id="a"}', values: 1x40}
      - {series: 'raftlock_cluster{job="locks", instance="n3", cluster_name="other", cluster_id="b"}', values: 1x40}
    alert_rule_test:
      - {alertname: RaftLockSeveralLeaders, eval_time: 10m, exp_alerts: []}
      - {alertname: RaftLockSeveralLeaders, eval_time: 11m, exp_alerts: []}
      - {alertname: RaftLockSeveralLeaders, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockSeveralLeaders
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: critical, job: locks, cluster_name: main}
            exp_annotations:
              summary: locks has more than one leader and may grant a lock twice, so run raft-lock status and stop all but one cluster.

  - interval: 1m
    input_series:
      - {series: 'raftlock_cluster{job="locks", instance="n1", cluster_name="main", cluster_id="a"}', values: 1x20 stale}
      - {series: 'raftlock_cluster{job="locks", instance="n1", cluster_name="main", cluster_id="b"}', values: _x21 1x20}
      - {series: 'raftlock_cluster{job="locks", instance="n2", cluster_name="main", cluster_id="a"}', values: 1x40}
      - {series: 'raftlock_cluster{job="locks", instance="n3", cluster_name="other", cluster_id="c"}', values: 1x40}
      - {series: 'raftlock_cluster{job="locks", instance="n1", cluster_name="main", cluster_id="d", namespace="other"}', values: 1x40}
    alert_rule_test:
      - {alertname: RaftLockSeveralClusters, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockSeveralClusters
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: critical, job: locks, cluster_name: main}
            exp_annotations:
              summary: The nodes of locks belong to different clusters, so run raft-lock status and stop all but one cluster.

  - interval: 1m
    input_series:
      - {series: 'raftlock_failure_tolerance{job="locks", instance="n1"}', values: 1x20 0x20}
      - {series: 'raftlock_configured_failure_tolerance{job="locks", instance="n1"}', values: 1x40}
      - {series: 'raftlock_leading{job="locks", instance="n1"}', values: 1x40}
      - {series: 'raftlock_failure_tolerance{job="locks", instance="n2"}', values: 0x40}
      - {series: 'raftlock_configured_failure_tolerance{job="locks", instance="n2"}', values: 1x40}
      - {series: 'raftlock_leading{job="locks", instance="n2"}', values: 0x40}
    alert_rule_test:
      - {alertname: RaftLockFailureToleranceLow, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockFailureToleranceLow
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks}
            exp_annotations:
              summary: locks tolerates fewer failures than it should, so bring back the members that raft-lock status names.

  - interval: 1m
    input_series:
      - {series: 'raftlock_awaited_members{job="locks", instance="n1"}', values: 0x10 1x30}
      - {series: 'raftlock_leading{job="locks", instance="n1"}', values: 1x40}
    alert_rule_test:
      - {alertname: RaftLockMemberAwaited, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockMemberAwaited
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks}
            exp_annotations:
              summary: A member of locks is still not a voter, so start it with an empty data directory or remove it.

  - interval: 1m
    input_series:
      - {series: 'raftlock_peer_reachable{job="locks", instance="n1", peer="n5"}', values: 0x15 stale}
      - {series: 'raftlock_peer_reachable{job="locks", instance="n2", peer="n5"}', values: _x16 0x25}
    alert_rule_test:
      - {alertname: RaftLockVoterDead, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockVoterDead
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: critical, job: locks, peer: n5}
            exp_annotations:
              summary: n5 of locks has been down for half an hour but still counts as a voter, so start it or run raft-lock members remove.

  - interval: 1m
    input_series:
      - {series: 'raftlock_voters{job="locks", instance="n1"}', values: 2x40}
      - {series: 'raftlock_leading{job="locks", instance="n1"}', values: 1x40}
      - {series: 'raftlock_term{job="locks", instance="n1"}', values: 3x40}
      - {series: 'raftlock_term{job="locks", instance="n2"}', values: 3x20 stale}
    alert_rule_test:
      - {alertname: RaftLockTargetMissing, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockTargetMissing
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks}
            exp_annotations:
              summary: Prometheus scrapes fewer nodes of locks than it has voters, so look for a node or a target that is gone.

  - interval: 1m
    input_series:
      - {series: 'raftlock_client_address_mismatches{job="locks", instance="n1"}', values: 0x20 1x20}
    alert_rule_test:
      - {alertname: RaftLockClientAddressMismatch, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockClientAddressMismatch
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks}
            exp_annotations:
              summary: A node of locks disagrees with the cluster about its client address, so correct the one that raft-lock status names.

  - interval: 1m
    input_series:
      - {series: 'raftlock_tls_certificate_expiring{job="locks", instance="n1", certificate="node"}', values: 0x20 1x20}
      - {series: 'raftlock_tls_certificate_expiry_timestamp_seconds{job="locks", instance="n1", certificate="node"}', values: 86400x40}
    alert_rule_test:
      - {alertname: RaftLockCertificateExpiring, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockCertificateExpiring
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks, instance: n1, certificate: node}
            exp_annotations:
              summary: The node certificate of n1 expires soon, so renew it.

  - interval: 1m
    input_series:
      - {series: 'raftlock_tls_certificate_expiry_timestamp_seconds{job="locks", instance="n1", certificate="ca"}', values: 1800x40}
    alert_rule_test:
      - {alertname: RaftLockCertificateExpired, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockCertificateExpired
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: critical, job: locks, instance: n1, certificate: ca}
            exp_annotations:
              summary: The ca certificate of n1 has expired and new connections fail, so renew it.

  - interval: 1m
    input_series:
      - {series: 'raftlock_tls_renewal_refused{job="locks", instance="n1"}', values: 0x20 1x20}
    alert_rule_test:
      - {alertname: RaftLockCertificateRefused, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockCertificateRefused
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks, instance: n1}
            exp_annotations:
              summary: n1 rejects its renewed certificate and keeps the old one, so read the reason in its log.

  # Older versions do not name their cluster.
  - interval: 1m
    input_series:
      - {series: 'raftlock_leading{job="locks", instance="n1"}', values: 1x40}
      - {series: 'raftlock_leading{job="locks", instance="n2"}', values: 0x20 1x20}
    alert_rule_test:
      - {alertname: RaftLockSeveralLeaders, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockSeveralLeaders
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: critical, job: locks}
            exp_annotations:
              summary: locks has more than one leader and may grant a lock twice, so run raft-lock status and stop all but one cluster.

  # The targets vanish, as pods do.
  - interval: 1m
    input_series:
      - {series: 'up{job="locks", instance="n1"}', values: 1x20 stale}
      - {series: 'raftlock_term{job="locks", instance="n1"}', values: 3x20 stale}
      - {series: 'up{job="locks", instance="n1", namespace="other"}', values: 1x40}
    alert_rule_test:
      - {alertname: RaftLockClusterDown, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockClusterDown
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: critical, job: locks}
            exp_annotations:
              summary: No node of locks answers Prometheus, so check their processes and the network.

  - interval: 1m
    input_series:
      - {series: 'raftlock_leading{job="locks", instance="n1"}', values: 1x41}
      - {series: 'raftlock_can_grant{job="locks", instance="n1"}', values: 1x20 0x20}
      - {series: 'raftlock_can_grant{job="locks", instance="n2"}', values: 0x41}
    alert_rule_test:
      - {alertname: RaftLockCannotGrant, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockCannotGrant
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: critical, job: locks}
            exp_annotations:
              summary: locks has a leader but cannot grant locks, so run raft-lock status to see why.

  - interval: 1m
    input_series:
      - {series: 'raftlock_log_lines_dropped_total{job="locks", instance="n1"}', values: 0x35 70x5}
    alert_rule_test:
      - {alertname: RaftLockLogLinesDropped, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockLogLinesDropped
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks, instance: n1}
            exp_annotations:
              summary: n1 drops log lines, so check whatever reads its output.

  - interval: 1m
    input_series:
      - {series: 'raftlock_oldest_hold_age_seconds{job="locks", instance="n1"}', values: 1800+60x40}
      - {series: 'raftlock_oldest_wait_age_seconds{job="locks", instance="n1"}', values: 0x20 60+60x19}
      - {series: 'raftlock_oldest_hold_age_seconds{job="locks", instance="n2"}', values: NaN+0x40}
      - {series: 'raftlock_oldest_wait_age_seconds{job="locks", instance="n2"}', values: NaN+0x40}
    alert_rule_test:
      - {alertname: RaftLockHoldTooLong, eval_time: 20m, exp_alerts: []}
      - {alertname: RaftLockWaitTooLong, eval_time: 20m, exp_alerts: []}
      - alertname: RaftLockHoldTooLong
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks}
            exp_annotations:
              summary: A lock of locks has been held for over an hour, so find its holder with raft-lock locks.
      - alertname: RaftLockWaitTooLong
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: locks}
            exp_annotations:
              summary: A caller has waited for a lock of locks for over 15 minutes, so find the holder with raft-lock graph.
