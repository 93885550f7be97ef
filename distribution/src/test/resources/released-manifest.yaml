# Three nodes. They need your image and the secret "raft-lock".
apiVersion: v1
kind: Service
metadata:
  name: raft-lock
spec:
  clusterIP: None
  # No node is ready before the nodes have found each other by these names.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: raft-lock}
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
spec:
  selector: {app.kubernetes.io/name: raft-lock}
  ports:
    - {name: api, port: 7601}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: raft-lock
data:
  # Keys that are the same on all nodes. Running nodes follow log-level.
  node.yaml: |
    log-level: info
    admin-secret: ${RAFT_LOCK_ADMIN_SECRET}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: raft-lock
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: raft-lock}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raft-lock
spec:
  serviceName: raft-lock
  replicas: 3
  # One after the other, the first pod would wait for a majority for ever.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {app.kubernetes.io/name: raft-lock}
  template:
    metadata:
      labels: {app.kubernetes.io/name: raft-lock}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # For preStop, and ten seconds for the node.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: {app.kubernetes.io/name: raft-lock}
      containers:
        - name: node
          image: registry.example.org/raft-lock
          args: [server, --config, /etc/raft-lock/node.yaml]
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: DOMAIN
              value: raft-lock.$(NAMESPACE).svc.cluster.local
            - name: RAFT_LOCK_NODE_ID
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: RAFT_LOCK_MEMBERS
              value: >-
                raft-lock-0=raft-lock-0.$(DOMAIN):7101/raft-lock-0.$(DOMAIN):7401
                raft-lock-1=raft-lock-1.$(DOMAIN):7101/raft-lock-1.$(DOMAIN):7401
                raft-lock-2=raft-lock-2.$(DOMAIN):7101/raft-lock-2.$(DOMAIN):7401
            - name: RAFT_LOCK_API_HOSTS
              value: >-
                raft-lock-api raft-lock-api.$(NAMESPACE) raft-lock-api.$(NAMESPACE).svc
                raft-lock-api.$(NAMESPACE).svc.cluster.local
            - name: RAFT_LOCK_ADMIN_SECRET
              valueFrom:
                secretKeyRef: {name: raft-lock, key: admin-secret}
          ports:
            - {name: raft, containerPort: 7101}
            - {name: client, containerPort: 7401}
            - {name: admin, containerPort: 7501}
            - {name: api, containerPort: 7601}
          # No liveness probe: a node that cannot go on ends, and a restart brings no leader back.
          readinessProbe:
            httpGet: {path: /health, port: admin}
            periodSeconds: 2
            timeoutSeconds: 2
          lifecycle:
            # Lets the services forget the pod, and gives a node that has just restarted time to
            # catch up. On the SIGTERM that follows, a leader transfers its leadership.
            preStop:
              exec:
                command: [sh, -c, 'sleep 3; raft-lock check "$RAFT_LOCK_NODE_ID" --wait 30s']
          resources:
            # No limit on the processor: a throttled leader looks like a dead one.
            requests: {cpu: 500m, memory: 1536Mi}
            limits: {memory: 1536Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/raft-lock}
            - {name: config, mountPath: /etc/raft-lock, readOnly: true}
            # Native libraries are unpacked there.
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: config
          configMap: {name: raft-lock}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 4Gi}
