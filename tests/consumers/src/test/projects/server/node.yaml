node-id: n1
data-dir: data
bootstrap: true
members:
  - {id: n1, raft: "lock-1.example:7101", client: "lock-1.example:7401"}
