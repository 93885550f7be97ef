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
{{- $hasTls := include "raft-lock.tlsSecret" . -}}
{{- $isInsecure := dig "insecure" false (.Values.config | default dict) -}}
{{- /* Without the setup Job, users are added by hand, and the nodes serve nobody until then. */ -}}
{{- if not (or $isInsecure (and $hasTls (or .Values.users (not .Values.setupJob.enabled)))) -}}
{{- $missing := ternary "a user" "TLS and a user" (not (empty $hasTls)) -}}
{{- $remedy := ternary "list one in users" "set tls.existingSecret or tls.certManager.enabled and list one in users" (not (empty $hasTls)) -}}
{{- if .Release.IsUpgrade -}}
{{- fail (printf "the nodes need %s: if the cluster runs without, set config.insecure=true until you have followed \"Secure a running cluster\" in docs/operate/kubernetes.md; otherwise %s" $missing $remedy) -}}
{{- end -}}
{{- fail (printf "the nodes need %s: %s, or set config.insecure=true to serve anybody who can reach them" $missing $remedy) -}}
{{- end -}}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- if dig "status" "readyReplicas" 0 $running -}}
{{- if and $hasTls (not (contains "RAFT_LOCK_TLS_CERTIFICATE" (toJson $running.spec))) (not (and $isInsecure (eq $tls.mode "optional"))) -}}
{{- fail "the running nodes have no TLS, and a restarted one could not join them: set tls.mode=optional and config.insecure=true for this upgrade, as in \"Secure a running cluster\" in docs/operate/kubernetes.md" -}}
{{- end -}}
{{- $installed := dig "data" "node.yaml" "" (lookup "v1" "ConfigMap" .Release.Namespace $name) | fromYaml -}}
{{- $cluster := dig "cluster" "raft-lock" $installed -}}
{{- if and $installed.members (ne $cluster (dig "cluster" "raft-lock" (.Values.config | default dict))) -}}
{{- fail (printf "the running cluster is named %s, and its nodes would not start under another name: set config.cluster=%s" $cluster $cluster) -}}
{{- end -}}
{{- end -}}
