{{- $name := include "raft-lock.name" . -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    {{- include "raft-lock.labels" . | nindent 4 }}
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  # No node is ready before the nodes have found each other by these names.
  publishNotReadyAddresses: true
  selector: {{- include "raft-lock.selector" . | nindent 4 }}
  ports:
    - {name: raft, port: 7101}
    - {name: client, port: 7401}
    - {name: admin, port: 7501}
---
# The HTTP API and the console, on the nodes that are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-api
  labels:
    {{- include "raft-lock.labels" . | nindent 4 }}
    app.kubernetes.io/component: api
spec:
  selector: {{- include "raft-lock.selector" . | nindent 4 }}
  ports:
    - {name: api, port: 7601}
    {{- if (.Values.redis).enabled }}
    # By name, so that a rollout sends no clients to pods that do not have the port yet.
    - {name: redis, port: 7701, targetPort: redis}
    {{- end }}
