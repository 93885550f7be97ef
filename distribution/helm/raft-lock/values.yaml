# docs/operate/kubernetes.md explains installation and the procedures.

# Lets "helm install" create a new, empty cluster. Bootstrapping is disabled again after the
# installation, and upgrades ignore this value. Leave it off to reuse volumes or to restore a backup.
bootstrap: false

# 3 or 5. Change it with "helm upgrade", not with "kubectl scale".
replicas: 3

image:
  # Required: the image that you built from the archive's Dockerfile.
  repository: ""
  # Default: the chart's appVersion.
  tag: ""
  # Takes precedence over the tag.
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The prefix of all names. Default: the release name, plus "-raft-lock" unless it already contains that.
# Neither this nor clusterDomain can change later, because the members' addresses contain them.
fullnameOverride: ""
clusterDomain: cluster.local

adminSecret:
  # A Secret of your own. Without it, "helm install" generates one that outlives the release.
  existingSecret: ""
  key: admin-secret

# A change takes effect without a restart.
logLevel: info
# Additional keys from docs/operate/configuration.md, such as {session: {min-ttl: 5s}}. A change restarts the nodes.
# {cluster: production} names a new cluster, so that clients can expect it. The name cannot change later.
# {insecure: true} waives "tls" and "users", and so opens the cluster to every pod that can reach it.
config: {}
# Additional host names that HTTP API requests without TLS may use, such as that of an Ingress.
apiHosts: []
# For example -Xmx2g. If you raise the heap, also raise the memory in "resources".
javaOptions: ""

# Serves Redis lock clients on port 7701 of the API Service. Its settings go into config.redis.
redis:
  enabled: false

# Required: set existingSecret or certManager.enabled.
tls:
  # A Secret with tls.crt, tls.key and ca.crt.
  existingSecret: ""
  certManager:
    enabled: false
    # For example {kind: ClusterIssuer, name: locks}. It must fill in ca.crt, and should sign only for
    # this cluster. Default: a CA that the chart creates.
    issuerRef: {}
    duration: 2160h
    extraDnsNames: []
  # "optional" also accepts connections without TLS, while you enable TLS on a running cluster.
  mode: required
  # false accepts node certificates without extended key usage.
  requireExtendedKeyUsage: true

# Required: users who authenticate with a client certificate. The first one needs the right "administer".
#   - name: ops
#     rights: [{right: administer}]
#   - name: billing
#     rights: [{right: acquire, prefix: orders/}]
users: []

# A Job that makes the members match "replicas" and adds the users, whenever these values change.
# Without it, leave "users" empty and add them by hand. The nodes serve nobody until then.
setupJob:
  enabled: true

# Neither can change later.
persistence:
  size: 4Gi
  storageClass: ""

backup:
  enabled: false
  schedule: "17 * * * *"
  # How many backups to keep.
  keep: 48
  # A claim of your own. Without it, the chart creates one that outlives the release.
  existingClaim: ""
  size: 4Gi
  storageClass: ""

# These need the Prometheus operator.
serviceMonitor:
  enabled: false
  interval: 15s
  labels: {}
# The rules cover all clusters that a Prometheus scrapes, so enable them in one release only.
prometheusRule:
  enabled: false
  # Adds the alerts for long holds and waits. List elections and standbys in config.metrics.ignored-prefixes first.
  stuckLocks: false
  labels: {}

podDisruptionBudget:
  enabled: true

# "required" never puts two nodes on one machine. "preferred" does if there are too few machines.
antiAffinity: required
nodeAffinity: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
# For the pods of both the nodes and the Jobs.
podAnnotations: {}
podLabels: {}

# No CPU limit: a throttled leader looks like a dead one.
resources:
  requests: {cpu: 500m, memory: 1536Mi}
  limits: {memory: 1536Mi}
# For the setup and backup Jobs. A backup holds the whole state in memory.
jobResources:
  requests: {cpu: 100m, memory: 256Mi}
  limits: {memory: 768Mi}

podSecurityContext:
  runAsNonRoot: true
  fsGroup: 10001
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
