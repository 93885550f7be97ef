# Optional alert rules for Prometheus. Elections and standbys hold and wait for ever, so list their
# names in the nodes' metrics.ignored-prefixes first; see docs/operate/monitoring.md.
groups:
  - name: raft-lock-stuck-locks
    rules:
      - alert: RaftLockHoldTooLong
        expr: max by (job, namespace) (raftlock_oldest_hold_age_seconds > 3600)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A lock of {{ $labels.job }} has been held for over an hour, so find its holder with raft-lock locks."

      - alert: RaftLockWaitTooLong
        expr: max by (job, namespace) (raftlock_oldest_wait_age_seconds > 900)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A caller has waited for a lock of {{ $labels.job }} for over 15 minutes, so find the holder with raft-lock graph."
