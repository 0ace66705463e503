{{/* What cannot change after installation. */}}

{{/* The `members` that founded the cluster, as a JSON list. A pod may have a new id since. */}}
{{- define "quorate.founders" -}}
{{- $count := int .Values.founders }}
{{- if lt (int .Values.replicas) $count }}
  {{- fail (printf "replicas is %v; allowed: at least founders (%d)" .Values.replicas $count) }}
{{- end }}
{{- $founders := slice (include "quorate.members" . | fromJsonArray) 0 $count }}
{{- with lookup "v1" "ConfigMap" .Release.Namespace .Release.Name }}
  {{- $first := get .data (print $.Release.Name "-1.yaml") | fromYaml }}
  {{- $text := dig "metadata" "annotations" "quorate/founders" (toJson $first.members) . }}
  {{- $installed := fromJsonArray $text }}
  {{- $isSame := eq (len $installed) $count }}
  {{- range $index, $founder := $installed }}
    {{- $isSame = and $isSame (deepEqual (omit . "id") (omit (index $founders $index) "id")) }}
  {{- end }}
  {{- if not $isSame }}
    {{- fail (print "the founders cannot change, nor their zones or domain; installed: " $text) }}
  {{- end }}
  {{- $founders = $installed }}
{{- end }}
{{- toJson $founders }}
{{- end }}

{{/* Takes a `cluster` block. Gives the settings in it that are fixed, as a JSON map. */}}
{{- define "quorate.fixedSettings" -}}
{{- $fixed := dict "replication.n" ((.replication | default dict).n | default 3) }}
{{- range $family, $default := dict "partitioning" "vnodes" "conflict" "lww" }}
  {{- $choice := get ($.strategies | default dict) $family | default $default }}
  {{- if kindIs "map" $choice }}{{ $choice = keys $choice | first }}{{ end }}
  {{- $_ := set $fixed (print "strategies." $family) $choice }}
{{- end }}
{{- toJson $fixed }}
{{- end }}

{{- define "quorate.refuseChangedSettings" -}}
{{- with include "quorate.installedFiles" . | fromJsonArray }}
  {{- $cluster := include "quorate.cluster" $ | fromJson }}
  {{- $wanted := include "quorate.fixedSettings" $cluster | fromJson }}
  {{- range $name, $installed := include "quorate.fixedSettings" (first .).cluster | fromJson }}
    {{- if not (deepEqual $installed (get $wanted $name)) }}
      {{- $why := printf "cluster.%s cannot change; installed: %s" $name (toJson $installed) }}
      {{- if eq $name "replication.n" }}
        {{- $why = print $why ". Keep that value, and run `quorate cluster set n=N`" }}
      {{- end }}
      {{- fail $why }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
