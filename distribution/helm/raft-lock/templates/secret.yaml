{{- /* A hook is no part of the release, so no upgrade, rollback or uninstall touches the secret. */ -}}
{{- $name := include "raft-lock.name" . -}}
{{- if and .Release.IsInstall (not .Values.adminSecret.existingSecret) (not (lookup "v1" "Secret" .Release.Namespace $name)) -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "raft-lock.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install
    # Argo CD would generate another secret at each sync.
    argocd.argoproj.io/hook: Skip
data:
  {{ .Values.adminSecret.key | quote }}: {{ randAlphaNum 32 | b64enc }}
{{- end }}
