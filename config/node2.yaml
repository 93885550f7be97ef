# Node 2 of a cluster of three on one machine, as the script "cluster" starts it.
# All keys are explained in docs/configuration.md; an unknown key stops the node from starting.

# Which of the members below this node is.
node-id: n2

# A name of your choice, the same on all nodes of a cluster.
cluster: raft-lock

# What operators show to change the members and to read a backup. The same on all nodes.
# Choose one of your own: this one is public. ${NAME} takes it from an environment variable.
admin-secret: only-for-this-machine

# Log, term and vote, snapshots. Relative to this file. For this node alone.
data-dir: ../data/node2/store

# Where this node listens, if not at the addresses that the list below gives it:
# raft-address: 0.0.0.0:7102
# client-address: 0.0.0.0:7402

# Health and metrics over HTTP: curl 127.0.0.1:7502/health, and /metrics for Prometheus.
admin-address: 127.0.0.1:7502

# Locks over HTTP, and the console for a browser: http://127.0.0.1:7602/
api-address: 127.0.0.1:7602

# Locks for Redis clients: redis-cli -p 7702 SET job me NX PX 10000
redis-address: 127.0.0.1:7702

# Whether nodes without data may bootstrap a new cluster. Set it to false after the first start, so
# that the loss of all disks does not go unnoticed.
# bootstrap: true

# All nodes, with the addresses at which the others and the clients reach them. The same list on
# every node. It counts for the first start only: "raft-lock members" changes a running cluster.
members:
  - id: n1
    raft: 127.0.0.1:7101
    client: 127.0.0.1:7401
  - id: n2
    raft: 127.0.0.1:7102
    client: 127.0.0.1:7402
  - id: n3
    raft: 127.0.0.1:7103
    client: 127.0.0.1:7403

# error, warn, info or debug. A running node follows a change.
# log-level: info

# What clients may ask for. A session that is not kept alive for its TTL ends, and frees its locks.
session:
  # Below about 5s the failure of a leader can cost clients their locks.
  min-ttl: 1s
  max-ttl: 1h

limits:
  connections: 10000
  outstanding-commands: 16384
  # With less free space on the disk of data-dir, this node hands leadership over.
  low-disk-mib: 256
  # Heap for locks and sessions; beyond it, new ones are refused. 0 is a share of the heap.
  state-mib: 0

# A snapshot is taken every interval in which at least so many log entries were applied.
snapshot:
  interval: 5m
  margin: 1000
