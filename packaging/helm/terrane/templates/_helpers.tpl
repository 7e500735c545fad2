{{/* Labels of the objects of one role. Takes a dict with root and role. */}}
{{- define "terrane.selector" -}}
app.kubernetes.io/name: terrane
app.kubernetes.io/instance: {{ .root.Release.Name }}
app.kubernetes.io/component: {{ .role }}
{{- end }}

{{- define "terrane.metadata" -}}
name: {{ .root.Release.Name }}-{{ .role }}
namespace: {{ .root.Release.Namespace }}
labels:
  {{- include "terrane.selector" . | nindent 2 }}
  app.kubernetes.io/version: {{ .root.Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ .root.Release.Service }}
{{- end }}

{{/* The domain in which a headless service gives each pod a name. */}}
{{- define "terrane.domain" -}}
{{ .root.Release.Name }}-{{ .role }}.{{ .root.Release.Namespace }}.svc
{{- end }}

{{/* All metasrvs, as in the setting metasrv.members. */}}
{{- define "terrane.members" -}}
{{- $domain := include "terrane.domain" (dict "root" . "role" "metasrv") -}}
{{- $members := list -}}
{{- range $i := until (int .Values.metasrv.replicas) -}}
{{- $members = append $members (printf "%d:%s-metasrv-%d.%s:3001:3002:3003" $i $.Release.Name $i $domain) -}}
{{- end -}}
{{ join "," $members }}
{{- end }}

{{/*
The pod of one role. Takes a dict with root, role, http (its port for HTTP), ports (of others, by name), env, and
volume (the source of its folder; none if the StatefulSet has a template for it).
*/}}
{{- define "terrane.pod" -}}
{{- $values := index .root.Values .role -}}
{{- $volumes := concat (.root.Values.extraVolumes | default list) ($values.extraVolumes | default list) -}}
{{- $mounts := concat (.root.Values.extraVolumeMounts | default list) ($values.extraVolumeMounts | default list) -}}
{{- $names := list "settings" "data" "tmp" -}}
{{- range $volumes -}}
{{- if has .name $names -}}
{{- fail (printf "extraVolumes: the %s has a volume called '%s' already; choose another name" $.role .name) -}}
{{- end -}}
{{- $names = append $names .name -}}
{{- end -}}
{{- range $mounts -}}
{{- if not (has .name $names) -}}
{{- fail (printf "extraVolumeMounts: the %s has no volume called '%s'; add it to extraVolumes" $.role .name) -}}
{{- end -}}
{{- end -}}
metadata:
  labels:
    {{- include "terrane.selector" . | nindent 4 }}
  annotations:
    checksum/settings: {{ include (print .root.Template.BasePath "/settings.yaml") .root | sha256sum }}
spec:
  # Otherwise Kubernetes adds variables such as TERRANE_KAFKA_SERVICE_HOST, which Terrane reads as settings.
  enableServiceLinks: false
  terminationGracePeriodSeconds: 60
  {{- with .root.Values.serviceAccountName }}
  serviceAccountName: {{ . }}
  {{- else }}
  automountServiceAccountToken: false
  {{- end }}
  {{- with .root.Values.image.pullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    seccompProfile:
      type: RuntimeDefault
  {{- with concat (.root.Values.initContainers | default list) ($values.initContainers | default list) }}
  initContainers:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: {{ .role }}
      image: "{{ .root.Values.image.repository }}:{{ .root.Values.image.tag | default .root.Chart.AppVersion }}"
      imagePullPolicy: {{ .root.Values.image.pullPolicy }}
      args: [{{ .role }}, --config, /etc/terrane/terrane.conf]
      env:
        {{- .env | nindent 8 }}
        {{- with $values.env }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .root.Values.secretName }}
      envFrom:
        - secretRef:
            name: {{ . }}
      {{- end }}
      ports:
        - name: http
          containerPort: {{ .http }}
        {{- range $name, $port := .ports }}
        - name: {{ $name }}
          containerPort: {{ $port }}
        {{- end }}
      # Whether the process listens, never whether Kafka or storage answer: a restart does not repair those.
      livenessProbe:
        tcpSocket:
          port: http
        initialDelaySeconds: 60
        failureThreshold: 6
      readinessProbe:
        httpGet:
          path: /ready
          port: http
        periodSeconds: 2
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
      resources:
        {{- toYaml $values.resources | nindent 8 }}
      volumeMounts:
        - name: settings
          mountPath: /etc/terrane
        - name: data
          mountPath: /var/lib/terrane
        - name: tmp
          mountPath: /tmp
        {{- with $mounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    - name: settings
      configMap:
        name: {{ .root.Release.Name }}-settings
    - name: tmp
      emptyDir: {}
    {{- with $volumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- with .volume }}
    - name: data
      {{- . | nindent 6 }}
    {{- end }}
  {{- with $values.nodeSelector }}
  nodeSelector:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $values.tolerations }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $values.affinity }}
  affinity:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}

{{/* Has Kubernetes empty nodes without ending two pods of a role at once. A single pod would block them. */}}
{{- define "terrane.disruptions" -}}
{{- if gt (int (index .root.Values .role).replicas) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "terrane.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "terrane.selector" . | nindent 6 }}
{{- end }}
{{- end }}
