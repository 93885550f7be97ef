{{- define "raft-lock.nodePod" -}}
{{- $name := include "raft-lock.name" . -}}
{{- $tls := include "raft-lock.tlsSecret" . -}}
metadata:
  labels:
    {{- merge (include "raft-lock.selector" . | fromYaml) (dict "app.kubernetes.io/instance" .Release.Name) .Values.podLabels | toYaml | nindent 4 }}
  annotations:
    {{- merge (dict "checksum/config" (toYaml .Values.config | sha256sum)) .Values.podAnnotations | toYaml | nindent 4 }}
spec:
  {{- include "raft-lock.pod" . | nindent 2 }}
  # For preStop, and ten seconds for the node.
  terminationGracePeriodSeconds: 60
  affinity:
    {{- with .Values.nodeAffinity }}
    nodeAffinity: {{- toYaml . | nindent 6 }}
    {{- end }}
    podAntiAffinity:
      {{- if eq .Values.antiAffinity "required" }}
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels: {{- include "raft-lock.selector" . | nindent 14 }}
      {{- end }}
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: topology.kubernetes.io/zone
            labelSelector:
              matchLabels: {{- include "raft-lock.selector" . | nindent 16 }}
  topologySpreadConstraints:
    - topologyKey: kubernetes.io/hostname
      maxSkew: 1
      whenUnsatisfiable: DoNotSchedule
      nodeTaintsPolicy: Honor
      labelSelector:
        matchLabels: {{- include "raft-lock.selector" . | nindent 10 }}
  containers:
    - name: node
      {{- include "raft-lock.container" . | nindent 6 }}
      command:
        - bash
        - -euc
        - |
          {{- include "raft-lock.script" (dict "root" . "name" "node") | nindent 10 }}
      # A later source overrides an earlier one.
      envFrom:
        - configMapRef: {name: {{ $name }}-defaults}
        - configMapRef: {name: {{ $name }}-bootstrap, optional: true}
      env:
        {{- include "raft-lock.env" . | nindent 8 }}
        - name: MAINTENANCE
          valueFrom:
            configMapKeyRef: {name: {{ $name }}-maintenance, key: pods, optional: true}
        - name: RAFT_LOCK_NODE_ID
          valueFrom:
            fieldRef: {fieldPath: metadata.name}
        - name: RAFT_LOCK_CONFIG
          value: /etc/raft-lock/node.yaml
        - name: RAFT_LOCK_API_HOSTS
          value: >-
            {{ $name }}-api {{ $name }}-api.$(NAMESPACE) {{ $name }}-api.$(NAMESPACE).svc
            {{ $name }}-api.$(NAMESPACE).svc.{{ .Values.clusterDomain }}{{ range .Values.apiHosts }} {{ . }}{{ end }}
        {{- with .Values.javaOptions }}
        - {name: RAFT_LOCK_JAVA_OPTS, value: {{ quote . }}}
        {{- end }}
        {{- if (.Values.redis).enabled }}
        - {name: RAFT_LOCK_REDIS_ADDRESS, value: "0.0.0.0:7701"}
        {{- end }}
        {{- if $tls }}
        - {name: RAFT_LOCK_TLS_CERTIFICATE, value: /etc/raft-lock-tls/tls.crt}
        - {name: RAFT_LOCK_TLS_KEY, value: /etc/raft-lock-tls/tls.key}
        - {name: RAFT_LOCK_TLS_AUTHORITY, value: /etc/raft-lock-tls/ca.crt}
        - {name: RAFT_LOCK_TLS_MODE, value: {{ .Values.tls.mode }}}
        {{- if not .Values.tls.requireExtendedKeyUsage }}
        - {name: RAFT_LOCK_TLS_REQUIRE_EXTENDED_KEY_USAGE, value: "false"}
        {{- end }}
        {{- end }}
      ports:
        - {name: raft, containerPort: 7101}
        - {name: client, containerPort: 7401}
        - {name: admin, containerPort: 7501}
        - {name: api, containerPort: 7601}
        {{- if (.Values.redis).enabled }}
        - {name: redis, containerPort: 7701}
        {{- end }}
      # No liveness probe: a node that cannot go on ends, and a restart brings no leader back.
      readinessProbe:
        httpGet: {path: /health, port: admin, scheme: {{ if $tls }}HTTPS{{ else }}HTTP{{ end }}}
        periodSeconds: 2
        timeoutSeconds: 2
      lifecycle:
        # Lets the services forget the pod, and gives a node that has just restarted time to
        # catch up. On the SIGTERM that follows, a leader transfers its leadership.
        preStop:
          exec:
            command: [sh, -c, 'sleep 3; raft-lock check "$RAFT_LOCK_NODE_ID" --wait 30s']
      resources: {{- toYaml .Values.resources | nindent 8 }}
      terminationMessagePolicy: FallbackToLogsOnError
      volumeMounts:
        - {name: data, mountPath: /var/lib/raft-lock}
        - {name: config, mountPath: /etc/raft-lock, readOnly: true}
        # Native libraries are unpacked there.
        - {name: tmp, mountPath: /tmp}
        {{- if $tls }}
        - {name: tls, mountPath: /etc/raft-lock-tls, readOnly: true}
        {{- end }}
  volumes:
    - name: config
      configMap: {name: {{ $name }}}
    - name: tmp
      emptyDir: {}
    {{- if $tls }}
    - name: tls
      secret: {secretName: {{ quote $tls }}, defaultMode: 288} # 0440
    {{- end }}
{{- end -}}

{{- $name := include "raft-lock.name" . -}}
{{- $pod := include "raft-lock.nodePod" . -}}
{{- $checksum := fromYaml $pod | toJson | sha256sum -}}
{{- include "raft-lock.checkRollout" (dict "root" . "checksum" $checksum) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "raft-lock.labels" . | nindent 4 }}
  annotations:
    checksum/pod: {{ quote $checksum }}
spec:
  {{- /* No updateStrategy: operators set it to pause a rollout, and an upgrade must not reset it. */}}
  serviceName: {{ $name }}
  replicas: {{ .Values.replicas }}
  # One after the other, the first pod would wait for a majority for ever.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {{- include "raft-lock.selector" . | nindent 6 }}
  template:
    {{- $pod | nindent 4 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.persistence.size }}}
