node-id: n1
data-dir: data
bootstrap: true
tls: {certificate: certs/n1.pem, key: certs/n1.key, authority: certs/ca.pem}
members:
  - {id: n1, raft: "secure-1.example:7101", client: "secure-1.example:7401"}
