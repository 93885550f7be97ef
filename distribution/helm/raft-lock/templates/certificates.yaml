{{- if .Values.tls.certManager.enabled -}}
{{- $name := include "raft-lock.name" . -}}
{{- $settings := .Values.tls.certManager -}}
{{- $issuer := $settings.issuerRef | default (dict "kind" "Issuer" "name" (printf "%s-ca" $name)) -}}
{{- $namespace := .Release.Namespace -}}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
  labels: {{- include "raft-lock.labels" . | nindent 4 }}
spec:
  secretName: {{ include "raft-lock.tlsSecret" . }}
  issuerRef: {{- toYaml $issuer | nindent 4 }}
  duration: {{ $settings.duration }}
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  usages: [digital signature, server auth]
  # Always for five nodes, so that scaling does not wait for a new certificate.
  dnsNames:
    {{- range $suffix := list "" (printf ".%s" $namespace) (printf ".%s.svc" $namespace) (printf ".%s.svc.%s" $namespace .Values.clusterDomain) }}
    {{- range until 5 }}
    - {{ $name }}-{{ . }}.{{ $name }}{{ $suffix }}
    {{- end }}
    - {{ $name }}{{ $suffix }}
    - {{ $name }}-api{{ $suffix }}
    {{- end }}
    {{- range $settings.extraDnsNames }}
    - {{ quote . }}
    {{- end }}
{{- range .Values.users }}
{{- if ne .name "anyone" }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-user-{{ .name }}
  labels: {{- include "raft-lock.labels" $ | nindent 4 }}
spec:
  secretName: {{ $name }}-user-{{ .name }}
  issuerRef: {{- toYaml $issuer | nindent 4 }}
  duration: {{ $settings.duration }}
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  # Never "server auth", which would open the Raft port to this user.
  usages: [digital signature, client auth]
  commonName: {{ quote .name }}
{{- end }}
{{- end }}
{{- if not $settings.issuerRef }}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-self-signed
  labels: {{- include "raft-lock.labels" . | nindent 4 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-ca
  labels: {{- include "raft-lock.labels" . | nindent 4 }}
spec:
  isCA: true
  commonName: {{ $name }} CA
  secretName: {{ $name }}-ca
  issuerRef: {kind: Issuer, name: {{ $name }}-self-signed}
  duration: 87600h
  # A new key would invalidate all certificates at once.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-ca
  labels: {{- include "raft-lock.labels" . | nindent 4 }}
spec:
  ca: {secretName: {{ $name }}-ca}
{{- end }}
{{- end }}
