{{- $count := int .Values.founders }}
{{- if lt (int .Values.replicas) $count }}
  {{- fail (printf "replicas is %v; allowed: at least founders, which is %d" .Values.replicas $count) }}
{{- end }}
{{- $members := include "quorate.members" . | fromJsonArray }}
{{- $founders := slice $members 0 $count }}
{{- with lookup "v1" "ConfigMap" .Release.Namespace .Release.Name }}
  {{- $installed := (get .data (print $.Release.Name "-1.yaml") | fromYaml).members | toJson }}
  {{- if ne $installed (toJson $founders) }}
    {{- fail (print "the founders cannot change, nor their ids, zones or domain; installed: " $installed) }}
  {{- end }}
{{- end }}
{{- $tls := dict "ca" "../certs/ca.crt" "certificate" "../certs/n{id}.crt" "key" "../certs/n{id}.key" }}
{{- $cluster := merge (dict "tls" $tls "users" "../certs/users.yaml") .Values.cluster }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "quorate.labels" . }}
data:
  {{- range $index, $member := $members }}
  {{ $.Release.Name }}-{{ add1 $index }}.yaml: |
    id: {{ int $member.id }}
    data: /var/lib/quorate/n{{ int $member.id }}
    listen: {grpc: "0.0.0.0:7101", http: "0.0.0.0:7201", redis: "0.0.0.0:6379"}
    {{- if lt $index $count }}
    found: never
    members: {{ toJson $founders }}
    {{- else }}
    members: [{{ toJson $member }}]
    join:
      {{- range $founders }}
      - {{ quote .grpc }}
      {{- end }}
    {{- end }}
    cluster: {{ toJson $cluster }}
  {{- end }}
