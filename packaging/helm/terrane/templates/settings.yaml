{{- if not (index .Values.settings "kafka.bootstrap.servers") }}
{{- fail "settings lacks kafka.bootstrap.servers: Terrane keeps its log in a Kafka of yours; see the chart's README" }}
{{- end }}
{{- if not (or (index .Values.settings "storage.s3.bucket") (index .Values.settings "storage.azblob.container") (index .Values.settings "storage.local.folder")) }}
{{- fail "settings lacks storage.s3.bucket or storage.azblob.container: Terrane keeps its files in a bucket of yours; see the chart's README" }}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "terrane.metadata" (dict "root" . "role" "settings") | nindent 2 }}
data:
  terrane.conf: |
    metasrv.members = {{ include "terrane.members" . }}
    metasrv.bind = 0.0.0.0
    metasrv.folder = /var/lib/terrane/metasrv
    datanode.rpc.bind = 0.0.0.0:4101
    datanode.http.bind = 0.0.0.0:4102
    datanode.folder = /var/lib/terrane/datanode
    frontend.http.bind = 0.0.0.0:4000
    frontend.grpc.bind = 0.0.0.0:4001
    frontend.mysql.bind = 0.0.0.0:4002
    frontend.postgres.bind = 0.0.0.0:4003
    frontend.otlp.grpc.bind = 0.0.0.0:4317
    frontend.otlp.http.bind = 0.0.0.0:4318
    frontend.folder = /var/lib/terrane/frontend
    http.hosts = {{ .Release.Name }}-frontend.{{ .Release.Namespace }}
    {{- range $key, $value := .Values.settings }}
    {{ $key }} = {{ kindIs "float64" $value | ternary (int64 $value) $value | toString | replace "\\" "\\\\" }}
    {{- end }}
