# Three nodes. They need your image and the secrets "raft-lock" and "raft-lock-tls": see docs/operate/kubernetes.md.
# Rendered from the Helm chart by scripts/render-manifest.
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: raft-lock
  labels:
    app.kubernetes.io/name: raft-lock
    app.kubernetes.io/instance: raft-lock
    app.kubernetes.io/version: "0.7.0"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: raft-lock
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: raft-lock
  labels:
    app.kubernetes.io/name: raft-lock
    app.kubernetes.io/instance: raft-lock
    app.kubernetes.io/version: "0.7.0"
data:
  # Running nodes follow log-level. The members are here so that scaling restarts no pod.
  node.yaml: |
    log-level: info
    admin-secret: ${RAFT_LOCK_ADMIN_SECRET}
    members:
      - {id: raft-lock-0, raft: "raft-lock-0.${DOMAIN}:7101", client: "raft-lock-0.${DOMAIN}:7401"}
      - {id: raft-lock-1, raft: "raft-lock-1.${DOMAIN}:7101", client: "raft-lock-1.${DOMAIN}:7401"}
      - {id: raft-lock-2, raft: "raft-lock-2.${DOMAIN}:7101", client: "raft-lock-2.${DOMAIN}:7401"}
---
# Nodes with empty volumes wait, unless the ConfigMap raft-lock-bootstrap overrides this.
apiVersion: v1
kind: ConfigMap
metadata:
  name: raft-lock-defaults
  labels:
    app.kubernetes.io/name: raft-lock
    app.kubernetes.io/instance: raft-lock
    app.kubernetes.io/version: "0.7.0"
data:
  RAFT_LOCK_BOOTSTRAP: "false"
---
apiVersion: v1
kind: Service
metadata:
  name: raft-lock
  labels:
    app.kubernetes.io/name: raft-lock
    app.kubernetes.io/instance: raft-lock
    app.kubernetes.io/version: "0.7.0"
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  # No node is ready before the nodes have found each other by these names.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: raft-lock
  ports:
    - {name: raft, port: 7101}
    - {name: client, port: 7401}
    - {name: admin, port: 7501}
---
# The HTTP API and the console, on the nodes that are ready.
apiVersion: v1
kind: Service
metadata:
  name: raft-lock-api
  labels:
    app.kubernetes.io/name: raft-lock
    app.kubernetes.io/instance: raft-lock
    app.kubernetes.io/version: "0.7.0"
    app.kubernetes.io/component: api
spec:
  selector:
    app.kubernetes.io/name: raft-lock
  ports:
    - {name: api, port: 7601}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raft-lock
  labels:
    app.kubernetes.io/name: raft-lock
    app.kubernetes.io/instance: raft-lock
    app.kubernetes.io/version: "0.7.0"
  annotations:
    checksum/pod: "d53541da927cf333af648230dc640d3a064d1076e7f0e2e5b8c03d8f92c859c6"
spec:
  serviceName: raft-lock
  replicas: 3
  # One after the other, the first pod would wait for a majority for ever.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: raft-lock
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: raft-lock
        app.kubernetes.io/name: raft-lock
      annotations:
        checksum/config: 44136fa355b3678a1146ad16f7e8649e94fb4fc21fe77e8310c060f61caaff8a
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      # For preStop, and ten seconds for the node.
      terminationGracePeriodSeconds: 60
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: raft-lock
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: raft-lock
      containers:
        - name: node
          image: registry.example.org/raft-lock
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          command:
            - bash
            - -euc
            - |
              # A pod that the maintenance ConfigMap names keeps its volume mounted, but starts no node.
              if [[ " ${MAINTENANCE-} " == *" $RAFT_LOCK_NODE_ID "* ]]; then
                  echo "$RAFT_LOCK_NODE_ID is in maintenance: to start it, delete the maintenance ConfigMap and this pod"
                  trap exit TERM
                  while sleep 1; do :; done
              fi
              exec raft-lock server --config "$RAFT_LOCK_CONFIG"
          # A later source overrides an earlier one.
          envFrom:
            - configMapRef: {name: raft-lock-defaults}
            - configMapRef: {name: raft-lock-bootstrap, optional: true}
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: DOMAIN
              value: raft-lock.$(NAMESPACE).svc.cluster.local
            - name: RAFT_LOCK_ADMIN_SECRET
              valueFrom:
                secretKeyRef:
                  name: "raft-lock"
                  key: "admin-secret"
            - name: MAINTENANCE
              valueFrom:
                configMapKeyRef: {name: raft-lock-maintenance, key: pods, optional: true}
            - name: RAFT_LOCK_NODE_ID
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: RAFT_LOCK_CONFIG
              value: /etc/raft-lock/node.yaml
            - name: RAFT_LOCK_API_HOSTS
              value: >-
                raft-lock-api raft-lock-api.$(NAMESPACE) raft-lock-api.$(NAMESPACE).svc
                raft-lock-api.$(NAMESPACE).svc.cluster.local
            - {name: RAFT_LOCK_TLS_CERTIFICATE, value: /etc/raft-lock-tls/tls.crt}
            - {name: RAFT_LOCK_TLS_KEY, value: /etc/raft-lock-tls/tls.key}
            - {name: RAFT_LOCK_TLS_AUTHORITY, value: /etc/raft-lock-tls/ca.crt}
            - {name: RAFT_LOCK_TLS_MODE, value: required}
          ports:
            - {name: raft, containerPort: 7101}
            - {name: client, containerPort: 7401}
            - {name: admin, containerPort: 7501}
            - {name: api, containerPort: 7601}
          # No liveness probe: a node that cannot go on ends, and a restart brings no leader back.
          readinessProbe:
            httpGet: {path: /health, port: admin, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
          lifecycle:
            # Lets the services forget the pod, and gives a node that has just restarted time to
            # catch up. On the SIGTERM that follows, a leader transfers its leadership.
            preStop:
              exec:
                command: [sh, -c, 'sleep 3; raft-lock check "$RAFT_LOCK_NODE_ID" --wait 30s']
          resources:
            limits:
              memory: 1536Mi
            requests:
              cpu: 500m
              memory: 1536Mi
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - {name: data, mountPath: /var/lib/raft-lock}
            - {name: config, mountPath: /etc/raft-lock, readOnly: true}
            # Native libraries are unpacked there.
            - {name: tmp, mountPath: /tmp}
            - {name: tls, mountPath: /etc/raft-lock-tls, readOnly: true}
      volumes:
        - name: config
          configMap: {name: raft-lock}
        - name: tmp
          emptyDir: {}
        - name: tls
          secret: {secretName: "raft-lock-tls", defaultMode: 288} # 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 4Gi}
