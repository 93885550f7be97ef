{{- /* Mistakes that the schema cannot explain. */ -}}
{{- $tls := .Values.tls -}}
{{- if and $tls.existingSecret $tls.certManager.enabled -}}
{{- fail "tls.existingSecret and tls.certManager.enabled are both set: choose one" -}}
{{- end -}}
{{- if and $tls.certManager.issuerRef (not (and $tls.certManager.enabled $tls.certManager.issuerRef.name)) -}}
{{- fail "tls.certManager.issuerRef needs a name, and tls.certManager.enabled=true" -}}
{{- end -}}
{{- if hasKey .Values.podLabels "app.kubernetes.io/name" -}}
{{- fail "podLabels sets app.kubernetes.io/name, which selects the nodes: remove it" -}}
{{- end -}}
{{- with .Values.users -}}
{{- if not (include "raft-lock.tlsSecret" $) -}}
{{- fail "users authenticate with certificates: set tls.existingSecret or tls.certManager.enabled" -}}
{{- end -}}
{{- if not $.Values.setupJob.enabled -}}
{{- fail "users are added by the setup Job: set setupJob.enabled=true" -}}
{{- end -}}
{{- $names := list -}}
{{- $first := dict -}}
{{- range . -}}
{{- if has .name $names -}}
{{- fail (printf "users has %s twice: merge the entries" .name) -}}
{{- end -}}
{{- $names = append $names .name -}}
{{- if and (not $first) (ne .name "anyone") }}{{ $first = . }}{{ end -}}
{{- end -}}
{{- if and $first (not (has (dict "right" "administer") ($first.rights | default list))) -}}
{{- fail (printf "the first user, %s, would administer the cluster: list a user with the right \"administer\" first" $first.name) -}}
{{- end -}}
{{- end -}}
{{- $name := include "raft-lock.name" . -}}
{{- if dig "status" "readyReplicas" 0 (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) -}}
{{- $installed := dig "data" "node.yaml" "" (lookup "v1" "ConfigMap" .Release.Namespace $name) | fromYaml -}}
{{- $cluster := dig "cluster" "raft-lock" $installed -}}
{{- if and $installed.members (ne $cluster (dig "cluster" "raft-lock" (.Values.config | default dict))) -}}
{{- fail (printf "the running cluster is named %s, and its nodes would not start under another name: set config.cluster=%s" $cluster $cluster) -}}
{{- end -}}
{{- end -}}
