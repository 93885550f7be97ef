{{- $name := include "raft-lock.name" . -}}
{{- $labels := include "raft-lock.labels" . | fromYaml -}}
{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  labels: {{- merge (dict) .Values.serviceMonitor.labels $labels | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "raft-lock.selector" . | nindent 6 }}
      app.kubernetes.io/component: nodes
  endpoints:
    - port: admin
      interval: {{ .Values.serviceMonitor.interval }}
      {{- with include "raft-lock.tlsSecret" . }}
      scheme: https
      tlsConfig:
        # All nodes show the same certificate.
        serverName: {{ $name }}-0.{{ $name }}.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}
        ca:
          secret: {name: {{ quote . }}, key: ca.crt}
      {{- end }}
      # The rules take a job for a cluster, and an instance for a node whatever its address is.
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ .Release.Namespace }}/{{ $name }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- if .Values.prometheusRule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels: {{- merge (dict) .Values.prometheusRule.labels $labels | toYaml | nindent 4 }}
spec:
  {{- .Files.Get "files/alerts.yml" | required "files/alerts.yml is missing: copy monitoring/alerts.yml there" | nindent 2 }}
  {{- if .Values.prometheusRule.stuckLocks }}
    {{- $rules := .Files.Get "files/stuck-lock-alerts.yml" | required "files/stuck-lock-alerts.yml is missing: copy it there from monitoring" }}
    {{- (fromYaml $rules).groups | toYaml | nindent 4 }}
  {{- end }}
{{- end }}
