# The configuration of raft-lock.service. Reference: /usr/share/raft-lock/docs/operate/configuration.md

data-dir: /var/lib/raft-lock/data

# error, warn, info or debug. A change takes effect without a restart.
log-level: info

# Listen for other nodes and for clients on all interfaces. See docs/operate/security.md for TLS and users.
raft-address: 0.0.0.0:7101
client-address: 0.0.0.0:7401

# Health and metrics; the HTTP API and the console. Use 0.0.0.0 to expose them to other machines.
admin-address: 127.0.0.1:7501
api-address: 127.0.0.1:7601

# "raft-lock init" writes a complete file with TLS: see docs/operate/production.md.
# Otherwise, the node does not start until you add these. Only node-id differs between nodes.
#node-id: n1
#admin-secret:
#members:
#  - {id: n1, raft: "lock1.example.org:7101", client: "lock1.example.org:7401"}
#  - {id: n2, raft: "lock2.example.org:7101", client: "lock2.example.org:7401"}
#  - {id: n3, raft: "lock3.example.org:7101", client: "lock3.example.org:7401"}
