node-id: n1
data-dir: data
bootstrap: true
admin-address: "full-1.example:7501"
api-address: "full-1.example:7601"
members:
  - {id: n1, raft: "full-1.example:7101", client: "full-1.example:7401"}
