{{- define "quorate.labels" -}}
{app.kubernetes.io/name: quorate, app.kubernetes.io/instance: {{ quote .Release.Name -}} }
{{- end }}

{{/* No selector of the nodes matches the labels of the jobs. */}}
{{- define "quorate.initLabels" -}}
{quorate/init: {{ quote .Release.Name -}} }
{{- end }}

{{- define "quorate.guardLabels" -}}
{quorate/guard: {{ quote .Release.Name -}} }
{{- end }}

{{- define "quorate.image" -}}
{{ print .Values.image.repository ":" (.Values.image.tag | default .Chart.AppVersion) | quote }}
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

{{/* The value `cluster`, as JSON. Helm reads the unquoted key of `replication.n` as false. */}}
{{- define "quorate.cluster" -}}
{{- $cluster := deepCopy .Values.cluster }}
{{- with $replication := $cluster.replication }}
  {{- with get . "false" }}
    {{- $_ := set (unset $replication "false") "n" ($replication.n | default .) }}
  {{- end }}
{{- end }}
{{- toJson $cluster }}
{{- end }}

{{/* The installed node file of each pod, in order, as a JSON list. */}}
{{- define "quorate.installedFiles" -}}
{{- $data := (lookup "v1" "ConfigMap" .Release.Namespace .Release.Name).data | default dict }}
{{- $files := list }}
{{- range $index := until (len $data) }}
  {{- with get $data (printf "%s-%d.yaml" $.Release.Name (add1 $index)) }}
    {{- $files = append $files (fromYaml .) }}
  {{- end }}
{{- end }}
{{- toJson $files }}
{{- end }}

{{/* What the pods of nodes and jobs have in common. */}}
{{- define "quorate.podBasics" -}}
automountServiceAccountToken: false
enableServiceLinks: false
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
securityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- end }}

{{- define "quorate.containerBasics" -}}
image: {{ include "quorate.image" . }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}
