{{- if .Values.networkPolicy.enabled }}
{{- $nodes := dict "podSelector" (dict "matchLabels" (include "quorate.labels" . | fromYaml)) }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "quorate.labels" . }}
spec:
  podSelector: {{ toJson $nodes.podSelector }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from: {{ prepend .Values.networkPolicy.clients $nodes | toJson }}
      ports: [{port: 7101}, {port: 7201}, {port: 6379}]
    - from:
        - podSelector:
            matchLabels: {{ include "quorate.initLabels" . }}
        - podSelector:
            matchLabels: {{ include "quorate.guardLabels" . }}
      ports: [{port: 7101}]
  egress:
    - to: [{{ toJson $nodes }}]
      ports: [{port: 7101}]
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]
{{- end }}
