replicas: 5
image: {digest: "sha256:0000000000000000000000000000000000000000000000000000000000000000", pullPolicy: Always}
imagePullSecrets: [{name: registry}]
fullnameOverride: locks
clusterDomain: example.test
adminSecret: {existingSecret: admin, key: secret}
logLevel: debug
config: {election-timeout: 1500ms, session: {min-ttl: 5s}, limits: {connections: 20000}, redis: {max-ttl: 1h, allow-no-expiry: true, databases: 16}, history: {retention: 30d, size-mib: 512}, metrics: {ignored-prefixes: [elections/]}}
redis: {enabled: true}
apiHosts: [locks.example.org]
javaOptions: -Xmx2g -XX:+UseZGC
tls:
  certManager:
    enabled: true
    issuerRef: {kind: ClusterIssuer, name: locks}
    extraDnsNames: ["*.example.org"]
  mode: optional
  requireExtendedKeyUsage: false
users:
  - name: anyone
  - {name: ops, rights: [{right: administer}]}
  - {name: billing, rights: [{right: acquire, prefix: orders/}]}
persistence: {size: 10Gi, storageClass: fast}
backup: {enabled: true, schedule: "@daily", keep: 7, existingClaim: backups}
serviceMonitor: {enabled: true, labels: {release: prometheus}}
prometheusRule: {enabled: true, labels: {release: prometheus}}
podDisruptionBudget: {enabled: false}
antiAffinity: preferred
nodeAffinity:
  requiredDuringSchedulingIgnoredDuringExecution:
    nodeSelectorTerms: [{matchExpressions: [{key: disk, operator: In, values: [ssd]}]}]
nodeSelector: {kubernetes.io/os: linux}
tolerations: [{key: dedicated, operator: Exists}]
priorityClassName: locks
podAnnotations: {team: platform}
podLabels: {team: platform}
