node-id: n@id@
cluster: bench
bootstrap: true
insecure: true
data-dir: @folder@/data
admin-address: @host@:2750@id@
members:
  - id: n1
    raft: @host1@:27101
    client: @host1@:27401
  - id: n2
    raft: @host2@:27102
    client: @host2@:27402
  - id: n3
    raft: @host3@:27103
    client: @host3@:27403
limits:
  connections: 100000
