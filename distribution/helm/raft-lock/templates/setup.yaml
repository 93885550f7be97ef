{{- define "raft-lock.setupScript" -}}
{{ include "raft-lock.script" (dict "root" . "name" "setup") }}

await_leader
set_members {{ include "raft-lock.name" . }} {{ .Values.replicas }}
{{- range $user := .Values.users }}
add_user {{ .name }}{{ if ne .name "anyone" }} --certificate{{ if has (dict "right" "administer") (.rights | default list) }} --admin{{ end }}{{ end }}
{{- range .rights }}
cli users grant -- {{ $user.name }} {{ .right }}{{ with .prefix }} {{ include "raft-lock.word" . }}{{ end }}
{{- end }}
{{- end }}
{{- end -}}

{{- $name := include "raft-lock.name" . -}}
{{- if .Values.setupJob.enabled }}
{{- /*
Not a hook: "helm upgrade --wait" runs hooks once all pods are ready, and a new pod is not ready before it
is a member. It mounts the backups since a claim may stay unbound, and --wait waiting, until a pod uses it.
*/ -}}
{{- $pod := include "raft-lock.jobPod" (dict "root" . "script" (include "raft-lock.setupScript" .) "backups" (and .Values.backup.enabled (not .Values.backup.existingClaim))) }}
apiVersion: batch/v1
kind: Job
metadata:
  # A Job is immutable, so other values make another Job.
  name: {{ $name }}-setup-{{ sha256sum $pod | trunc 8 }}
  labels:
    {{- include "raft-lock.labels" . | nindent 4 }}
    app.kubernetes.io/component: setup
spec:
  backoffLimit: 20
  template:
    {{- $pod | nindent 4 }}
{{- end }}
{{- $running := dig "spec" "replicas" 0 (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}
{{- if gt (int $running) (int .Values.replicas) }}
{{- $script := printf "%s\n\nfor i in 0 1 2; do cli check %s-$i --wait 15s; done\nset_members %s 3" (include "raft-lock.script" (dict "root" . "name" "setup")) $name $name }}
---
# Removes the members before their pods go, and fails the upgrade unless the three that stay are healthy.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-scale-down
  labels: {{- include "raft-lock.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  template:
    {{- include "raft-lock.jobPod" (dict "root" . "script" $script) | nindent 4 }}
{{- end }}
