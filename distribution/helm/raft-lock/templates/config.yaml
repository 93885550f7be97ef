{{- $name := include "raft-lock.name" . -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "raft-lock.labels" . | nindent 4 }}
data:
  # Running nodes follow log-level. The members are here so that scaling restarts no pod.
  node.yaml: |
    log-level: {{ .Values.logLevel }}
    admin-secret: ${RAFT_LOCK_ADMIN_SECRET}
    members:
      {{- range until (int .Values.replicas) }}
      - {id: {{ $name }}-{{ . }}, raft: "{{ $name }}-{{ . }}.${DOMAIN}:7101", client: "{{ $name }}-{{ . }}.${DOMAIN}:7401"}
      {{- end }}
    {{- with .Values.config }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
---
# Nodes with empty volumes wait, unless the ConfigMap {{ $name }}-bootstrap overrides this.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-defaults
  labels: {{- include "raft-lock.labels" . | nindent 4 }}
data:
  RAFT_LOCK_BOOTSTRAP: "false"
