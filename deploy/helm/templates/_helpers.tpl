{{- define "quorate.labels" -}}
{app.kubernetes.io/name: quorate, app.kubernetes.io/instance: {{ quote .Release.Name -}} }
{{- end }}

{{/* No selector of the nodes matches these. */}}
{{- define "quorate.initLabels" -}}
{quorate/init: {{ quote .Release.Name -}} }
{{- end }}

{{- define "quorate.peerDomain" -}}
{{ .Release.Name }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The `members` entry of each pod, in order, as a JSON list. */}}
{{- define "quorate.members" -}}
{{- $members := list }}
{{- range $index := until (int .Values.replicas) }}
  {{- $pod := add1 $index }}
  {{- $host := printf "%s-%d.%s" $.Release.Name $pod (include "quorate.peerDomain" $) }}
  {{- $id := get $.Values.ids (toString $pod) | default $pod }}
  {{- $member := dict "id" $id "grpc" (print $host ":7101") "http" (print $host ":7201") }}
  {{- with $.Values.zones }}
    {{- $_ := set $member "rack" (index . (mod $index (len .))).name }}
  {{- end }}
  {{- $members = append $members $member }}
{{- end }}
{{- toJson $members }}
{{- end }}
