{{/*
Fails if a new pod template would restart a pod that the majority depends on. Takes root and the
template's checksum. Kubernetes replaces the pods from the highest ordinal down and waits for each to
become ready, but it ignores both the pods with lower ordinals and the disruption budget.
*/}}
{{- define "raft-lock.checkRollout" -}}
{{- $name := include "raft-lock.name" .root -}}
{{- $namespace := .root.Release.Namespace -}}
{{- $running := lookup "apps/v1" "StatefulSet" $namespace $name -}}
{{- $rolls := eq (dig "spec" "updateStrategy" "type" "" $running) "RollingUpdate" -}}
{{- if and $rolls (ne (dig "metadata" "annotations" "checksum/pod" "" $running) .checksum) -}}
  {{- $voters := min $running.spec.replicas .root.Values.replicas | max 3 | int -}}
  {{- $down := list -}}
  {{- range until $voters -}}
    {{- $pod := printf "%s-%d" $name . -}}
    {{- if not (include "raft-lock.isReady" (lookup "v1" "Pod" $namespace $pod)) -}}
      {{- $down = append $down $pod -}}
    {{- else if ge (len $down) (div $voters 2) -}}
      {{- fail (printf "this upgrade would restart %s while the majority depends on it (not ready: %s): wait until all pods are ready, or follow \"Upgrade an unhealthy cluster\" in docs/operate/kubernetes.md" $pod (join ", " $down)) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* Empty if the pod is missing, terminating or not ready. */}}
{{- define "raft-lock.isReady" -}}
{{- if not (dig "metadata" "deletionTimestamp" "" .) -}}
  {{- range dig "status" "conditions" list . -}}
    {{- if and (eq .type "Ready") (eq .status "True") }}true{{ end -}}
  {{- end -}}
{{- end -}}
{{- end -}}
