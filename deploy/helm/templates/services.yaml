apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-peers
  labels: {{ include "quorate.labels" . }}
spec:
  clusterIP: None
  # Nodes must find each other to become ready.
  publishNotReadyAddresses: true
  selector: {{ include "quorate.labels" . }}
  ports:
    - {name: grpc, port: 7101}
    - {name: https, port: 7201}
    - {name: redis, port: 6379}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "quorate.labels" . }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  {{- if .Values.ipv6 }}
  ipFamilyPolicy: PreferDualStack
  {{- end }}
  selector: {{ include "quorate.labels" . }}
  ports:
    {{- range $name, $port := dict "grpc" 7101 "http" 7201 "redis" 6379 }}
    - name: {{ $name }}
      port: {{ $port }}
      appProtocol: tcp
      {{- with get $.Values.service.nodePorts $name }}
      nodePort: {{ . }}
      {{- end }}
    {{- end }}
