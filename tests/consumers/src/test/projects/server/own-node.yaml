node-id: n1
data-dir: data
bootstrap: true
members:
  - {id: n1, raft: "own-1.example:7101", client: "own-1.example:7401"}
