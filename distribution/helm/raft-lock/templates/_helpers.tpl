{{/* The prefix of all names. The longest suffix is that of a CronJob, whose name may have 52 characters. */}}
{{- define "raft-lock.name" -}}
{{- $name := .Values.fullnameOverride | default (ternary .Release.Name (printf "%s-raft-lock" .Release.Name) (contains "raft-lock" .Release.Name)) -}}
{{- if gt (len $name) 38 -}}
{{- fail (printf "the name %s has more than 38 characters: set a shorter fullnameOverride" $name) -}}
{{- end -}}
{{- if not (regexMatch "^[a-z]([-a-z0-9]*[a-z0-9])?$" $name) -}}
{{- fail (printf "%s is not a valid name for a Service: set a fullnameOverride of lowercase letters, digits and -, with a letter first" $name) -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{/* Selects the nodes' pods. A StatefulSet's selector is immutable, so this must never change. */}}
{{- define "raft-lock.selector" -}}
app.kubernetes.io/name: {{ include "raft-lock.name" . }}
{{- end -}}

{{- define "raft-lock.labels" -}}
{{ include "raft-lock.selector" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_." }}
{{- end -}}

{{- define "raft-lock.image" -}}
{{- $image := .Values.image -}}
{{- $repository := required "image.repository is not set: name the image that you built from the archive's Dockerfile" $image.repository -}}
{{- if $image.digest -}}
{{ $repository }}@{{ $image.digest }}
{{- else if regexMatch ":[^/]*$" $repository -}}
{{- fail "image.repository contains a tag or digest: move it to image.tag or image.digest" -}}
{{- else -}}
{{ $repository }}:{{ $image.tag | default .Chart.AppVersion }}
{{- end -}}
{{- end -}}

{{/* The name of the Secret with the nodes' certificate; empty without TLS. */}}
{{- define "raft-lock.tlsSecret" -}}
{{- if .Values.tls.certManager.enabled -}}
{{ include "raft-lock.name" . }}-tls
{{- else -}}
{{ .Values.tls.existingSecret }}
{{- end -}}
{{- end -}}

{{- define "raft-lock.backupClaim" -}}
{{ .Values.backup.existingClaim | default (printf "%s-backups" (include "raft-lock.name" .)) }}
{{- end -}}

{{/* The variables that nodes and Jobs share. */}}
{{- define "raft-lock.env" -}}
- name: NAMESPACE
  valueFrom:
    fieldRef: {fieldPath: metadata.namespace}
- name: DOMAIN
  value: {{ include "raft-lock.name" . }}.$(NAMESPACE).svc.{{ .Values.clusterDomain }}
- name: RAFT_LOCK_ADMIN_SECRET
  valueFrom:
    secretKeyRef:
      name: {{ .Values.adminSecret.existingSecret | default (include "raft-lock.name" .) | quote }}
      key: {{ .Values.adminSecret.key | quote }}
{{- end -}}

{{/* The fields that all pods share. */}}
{{- define "raft-lock.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get $.Values $key }}
{{ dict $key . | toYaml }}
{{- end }}
{{- end }}
{{- end -}}

{{/* The fields that all containers share. */}}
{{- define "raft-lock.container" -}}
image: {{ include "raft-lock.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext: {{- toYaml .Values.securityContext | nindent 2 }}
{{- end -}}

{{/* A script of files/, without the line for ShellCheck. */}}
{{- define "raft-lock.script" -}}
{{ .root.Files.Get (printf "files/%s.sh" .name) | trimPrefix "# shellcheck shell=bash\n" | trim }}
{{- end -}}

{{/* Quotes a word for the shell, and keeps Kubernetes from expanding $(NAME) in it. */}}
{{- define "raft-lock.word" -}}
'{{ . | replace "'" "'\\''" | replace "$" "$$" }}'
{{- end -}}

{{/* The pod template of a Job. Takes root, script, and whether to mount the backups. */}}
{{- define "raft-lock.jobPod" -}}
{{- $root := .root -}}
{{- $name := include "raft-lock.name" $root -}}
{{- $tls := include "raft-lock.tlsSecret" $root -}}
metadata:
  # Not the nodes' name, or their Services and disruption budget would select this pod.
  labels:
    {{- merge (dict "app.kubernetes.io/name" (printf "%s-job" $name) "app.kubernetes.io/instance" $root.Release.Name) $root.Values.podLabels | toYaml | nindent 4 }}
  {{- with $root.Values.podAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  restartPolicy: Never
  {{- include "raft-lock.pod" $root | nindent 2 }}
  containers:
    - name: job
      {{- include "raft-lock.container" $root | nindent 6 }}
      command:
        - bash
        - -euc
        - |
          {{- .script | trim | nindent 10 }}
      env:
        {{- include "raft-lock.env" $root | nindent 8 }}
        - name: RAFT_LOCK_ENDPOINTS
          value: {{ range $i := until 3 }}{{ if $i }},{{ end }}{{ $name }}-{{ $i }}.$(DOMAIN):7401{{ end }}
        {{- if $tls }}
        - {name: CA, value: /etc/raft-lock-tls/ca.crt}
        {{- end }}
        {{- if .backups }}
        - {name: BACKUPS, value: /backups}
        {{- end }}
      resources: {{- toYaml $root.Values.jobResources | nindent 8 }}
      terminationMessagePolicy: FallbackToLogsOnError
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
        {{- if $tls }}
        - {name: tls, mountPath: /etc/raft-lock-tls, readOnly: true}
        {{- end }}
        {{- if .backups }}
        - {name: backups, mountPath: /backups}
        {{- end }}
  volumes:
    - {name: tmp, emptyDir: {}}
    {{- if $tls }}
    - name: tls
      secret:
        secretName: {{ $tls | quote }}
        items: [{key: ca.crt, path: ca.crt}]
    {{- end }}
    {{- if .backups }}
    - name: backups
      persistentVolumeClaim: {claimName: {{ include "raft-lock.backupClaim" $root | quote }}}
    {{- end }}
{{- end -}}
