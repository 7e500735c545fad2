{{- $role := dict "root" . "role" "frontend" -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "terrane.metadata" $role | nindent 2 }}
  {{- with .Values.frontend.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.frontend.service.type }}
  selector:
    {{- include "terrane.selector" $role | nindent 4 }}
  ports:
    - name: grpc
      port: 4001
    - name: mysql
      port: 4002
    - name: postgres
      port: 4003
    - name: otlp-grpc
      port: 4317
    - name: otlp-http
      port: 4318
    - name: http
      port: 4000
      targetPort: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "terrane.metadata" $role | nindent 2 }}
spec:
  replicas: {{ .Values.frontend.replicas }}
  strategy:
    rollingUpdate:
      maxUnavailable: 0
  selector:
    matchLabels:
      {{- include "terrane.selector" $role | nindent 6 }}
  template:
    {{- $env := `
- name: POD_IP
  valueFrom:
    fieldRef:
      fieldPath: status.podIP
- name: TERRANE_FRONTEND_HTTP_ADVERTISED
  value: $(POD_IP):4000` }}
    {{- $pod := dict "http" 4000 "ports" (dict "grpc" 4001 "mysql" 4002 "postgres" 4003 "otlp-grpc" 4317 "otlp-http" 4318) "env" (trim $env) "volume" "emptyDir: {}" }}
    {{- include "terrane.pod" (merge $pod $role) | nindent 4 }}
{{- include "terrane.disruptions" $role }}
