{{- if .Values.podDisruptionBudget.enabled -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "raft-lock.name" . }}
  labels: {{- include "raft-lock.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "raft-lock.selector" . | nindent 6 }}
{{- end }}
