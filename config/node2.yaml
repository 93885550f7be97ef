# Node 2 of the three-node trial cluster that the script "cluster" starts on one machine.
# docs/operate/configuration.md explains all keys. An unknown key prevents the node from starting.

# The id of this node in "members" below.
node-id: n2

# A name of your choice, the same on all nodes of a cluster.
cluster: raft-lock

# Authenticates operators, for example for member changes and backups. The same on all nodes.
# This value is public, so it works only on loopback. ${NAME} reads one from an environment variable.
admin-secret: only-for-this-machine

# The Raft log, vote and snapshots. Relative to this file. Each node needs its own directory.
data-dir: ../data/node2/store

# Listen addresses, if they differ from this node's entry in "members":
# raft-address: 0.0.0.0:7102
# client-address: 0.0.0.0:7402

# Health and metrics over HTTP: curl 127.0.0.1:7502/health, and /metrics for Prometheus.
admin-address: 127.0.0.1:7502

# The HTTP API and the web console: http://127.0.0.1:7602/
api-address: 127.0.0.1:7602

# Locks for Redis clients: redis-cli -p 7702 SET job me NX PX 10000
redis-address: 127.0.0.1:7702

# Begin a new cluster whenever all nodes are without data. Only for trials: a real cluster begins
# once, through "raft-lock init" or "raft-lock bootstrap".
bootstrap: true

# Keeps the log at this format until "raft-lock finalize-upgrade", so that an upgrade can be rolled
# back. Not set by default.
# hold-format: 9

# All nodes, with the addresses at which other nodes and clients reach them. The same on every node.
# This list only bootstraps the cluster: use "raft-lock members" to change a running one.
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

# error, warn, info or debug. A change takes effect without a restart.
# log-level: info

# How long the leader may be silent before the other nodes replace it, from 300ms to 3s.
# election-timeout: 800ms

# The TTLs that clients may request. A session expires, and loses its locks, after one TTL without
# a keep-alive.
session:
  # Below about 5s, a leader failure can cost clients their locks.
  min-ttl: 1s
  max-ttl: 1h

limits:
  connections: 10000
  outstanding-commands: 16384
  # With less free space on the disk of data-dir, this node transfers leadership.
  low-disk-mib: 256
  # Heap for locks and sessions; beyond it, new ones are rejected. 0 selects a share of the heap.
  state-mib: 0

# After each interval, a snapshot is taken if at least "margin" log entries were applied since
# the last one.
snapshot:
  interval: 5m
  margin: 1000

# Past holds, for "raft-lock history". A size of 0 switches the history off.
history:
  size-mib: 256
  retention: 7d

# Locks that are held or awaited for ever by design, such as those of elections. The gauges for
# the oldest hold and the oldest wait ignore names that start with one of these.
metrics:
  ignored-prefixes: []
