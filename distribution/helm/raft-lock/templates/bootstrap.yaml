{{- /*
Bootstrapping is allowed from before the installation until the cluster has a leader. Then the same
ConfigMap forbids it, and stays after an uninstall as the record that a cluster has run here. If the
installation is interrupted, the next upgrade ends the permission. Argo CD skips all this, since it would
run the hooks at each sync.
*/ -}}
{{- $name := printf "%s-bootstrap" (include "raft-lock.name" .) -}}
{{- $allowed := dig "data" "RAFT_LOCK_BOOTSTRAP" "" (lookup "v1" "ConfigMap" .Release.Namespace $name) -}}
{{- $isNew := and .Values.bootstrap .Release.IsInstall -}}
{{- if $isNew }}
{{- if eq $allowed "false" }}
{{- fail (printf "a cluster has run here before, and a new one would issue its fencing tokens again: install with bootstrap=false to reuse its volumes or restore a backup, or delete the ConfigMap %s to start over" $name) }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "raft-lock.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install
    argocd.argoproj.io/hook: Skip
data:
  RAFT_LOCK_BOOTSTRAP: "true"
{{- end }}
{{- if or $isNew (eq $allowed "true") }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  labels: {{- include "raft-lock.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    argocd.argoproj.io/hook: Skip
spec:
  template:
    {{- include "raft-lock.jobPod" (dict "root" . "script" "raft-lock status --wait 5m ${CA:+--ca \"$CA\"}") | nindent 4 }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "raft-lock.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-weight: "1"
    argocd.argoproj.io/hook: Skip
data:
  RAFT_LOCK_BOOTSTRAP: "false"
{{- end }}
