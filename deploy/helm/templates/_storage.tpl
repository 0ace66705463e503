{{/* The bytes in a Kubernetes quantity. */}}
{{- define "quorate.bytes" -}}
{{- $unit := regexFind "[A-Za-z]*$" . }}
{{- $base := ternary 1024 1000 (hasSuffix "i" $unit) }}
{{- $power := get (dict "K" 1 "k" 1 "M" 2 "G" 3 "T" 4 "P" 5 "E" 6) (trimSuffix "i" $unit) }}
{{- $bytes := divf (trimSuffix $unit .) (ternary 1000 1 (eq $unit "m")) }}
{{- range until (int $power) }}{{ $bytes = mulf $bytes $base }}{{ end }}
{{- int64 $bytes }}
{{- end }}

{{/*
Each pod's claim, as a JSON list: its `name`, the `size` to request, whether that `grows` it, and
whether it `isForeign`, as one that the StatefulSet has created.
*/}}
{{- define "quorate.claims" -}}
{{- $claims := list }}
{{- $wanted := include "quorate.bytes" .Values.storage.size | int64 }}
{{- range $index := until (int .Values.replicas) }}
  {{- $name := printf "data-%s-%d" $.Release.Name (add1 $index) }}
  {{- $claim := dict "name" $name "size" $.Values.storage.size }}
  {{- with lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $name }}
    {{- $size := .spec.resources.requests.storage }}
    {{- if lt (include "quorate.bytes" $size | int64) $wanted }}
      {{- $_ := set $claim "grows" true }}
    {{- else }}
      {{- $_ := set $claim "size" $size }}
    {{- end }}
    {{- $owner := dig "metadata" "annotations" "meta.helm.sh/release-name" "" . }}
    {{- $_ := set $claim "isForeign" (ne $owner $.Release.Name) }}
  {{- end }}
  {{- $claims = append $claims $claim }}
{{- end }}
{{- toJson $claims }}
{{- end }}

{{/*
Not empty if the release includes the claims. Helm adopts foreign ones only when told to, so they
stay outside until they must grow. Once included they stay so, or Helm could delete one.
*/}}
{{- define "quorate.ownsClaims" -}}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- $owns := or .Values.zones (dig "metadata" "annotations" "quorate/owns-claims" "" $installed) }}
{{- $anyForeign := false }}
{{- range include "quorate.claims" . | fromJsonArray }}
  {{- $owns = or $owns .grows }}
  {{- $anyForeign = or $anyForeign .isForeign }}
{{- end }}
{{- if or $owns (not $anyForeign) }}true{{ end }}
{{- end }}
