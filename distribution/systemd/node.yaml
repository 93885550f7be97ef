# The node of raft-lock.service. All keys: /usr/share/raft-lock/docs/configuration.md

data-dir: /var/lib/raft-lock/data

# error, warn, info or debug. A running node follows a change.
log-level: info

# For other nodes and for clients, on all interfaces. See docs/security.md for TLS and users.
raft-address: 0.0.0.0:7101
client-address: 0.0.0.0:7401

# Health and metrics; the HTTP API and the console. 0.0.0.0 opens them to other machines.
admin-address: 127.0.0.1:7501
api-address: 127.0.0.1:7601

# The node does not start before you add these. Only node-id differs between the nodes.
#node-id: n1
#admin-secret:
#members:
#  - {id: n1, raft: "lock1.example.org:7101", client: "lock1.example.org:7401"}
#  - {id: n2, raft: "lock2.example.org:7101", client: "lock2.example.org:7401"}
#  - {id: n3, raft: "lock3.example.org:7101", client: "lock3.example.org:7401"}
