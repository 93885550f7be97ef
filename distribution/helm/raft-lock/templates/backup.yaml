{{- if .Values.backup.enabled -}}
{{- $name := include "raft-lock.name" . -}}
{{- $script := printf "KEEP=%d\n%s" (int .Values.backup.keep) (include "raft-lock.script" (dict "root" . "name" "backup")) -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-backup
  labels: {{- include "raft-lock.labels" . | nindent 4 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      # A Job that hangs would keep all later ones from starting.
      activeDeadlineSeconds: 1800
      template:
        {{- include "raft-lock.jobPod" (dict "root" . "script" $script "backups" true) | nindent 8 }}
---
# Never scheduled. A Job made from it mounts the backups for 15 minutes, so that they can be copied.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-backup-reader
  labels: {{- include "raft-lock.labels" . | nindent 4 }}
spec:
  schedule: "@yearly"
  suspend: true
  jobTemplate:
    spec:
      ttlSecondsAfterFinished: 0
      template:
        {{- include "raft-lock.jobPod" (dict "root" . "script" "trap exit TERM; sleep 900 & wait" "backups" true) | nindent 8 }}
{{- if not .Values.backup.existingClaim }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ include "raft-lock.backupClaim" . }}
  labels:
    # Not the nodes' name, so that deleting their claims by label spares the backups.
    app.kubernetes.io/name: {{ $name }}-backups
    app.kubernetes.io/instance: {{ .Release.Name }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  accessModes: [ReadWriteOnce]
  {{- with .Values.backup.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests: {storage: {{ .Values.backup.size }}}
{{- end }}
{{- end }}
