{{- /*
A rollback would request the sizes that its target has stored, and Kubernetes refuses to shrink a
claim only after Helm has changed other objects. So each growth adds a key to a ConfigMap, and a
revision's job fails once the key of the next growth exists. See also guard-rollback.yaml.
*/}}
{{- $name := .Release.Name }}
{{- $installed := lookup "v1" "ConfigMap" .Release.Namespace (print $name "-volumes") }}
{{- $growths := $installed.data | default dict }}
{{- $sizes := dig "metadata" "annotations" "quorate/sizes" "{}" $installed | fromJson }}
{{- $hasGrown := false }}
{{- range include "quorate.claims" . | fromJsonArray }}
  {{- $before := get $sizes .name | default .size | include "quorate.bytes" | int64 }}
  {{- $hasGrown = or $hasGrown (lt $before (include "quorate.bytes" .size | int64)) }}
  {{- $_ := set $sizes .name .size }}
{{- end }}
{{- $why := ternary "volumes never shrink" "" $hasGrown }}
{{- /* Revisions of chart 0.4.0 do not check their credentials. Only this job can stop them. */}}
{{- $checks := dig "metadata" "annotations" "quorate/checks-credentials" "" $installed }}
{{- if and $installed (not $checks) }}
  {{- $why = "a revision of chart 0.4.0 could restore withdrawn credentials" }}
{{- end }}
{{- with $why }}
  {{- $advice := print . "; run helm upgrade with the chart and the values of that revision" }}
  {{- $_ := set $growths (print "growth-" (add1 (len $growths))) $advice }}
{{- end -}}
# A hook, so that it records no growth that has failed, and no rollback changes it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-volumes
  labels: {{ include "quorate.labels" . }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation
    quorate/checks-credentials: "true"
    quorate/sizes: {{ toJson $sizes | quote }}
data: {{ toJson $growths }}

{{- if include "quorate.ownsClaims" . }}
{{- $next := print "growth-" (add1 (len $growths)) }}
{{- $variable := dict "root" . "name" "VOLUMES" "configMap" "volumes" "key" $next }}
{{- $job := dict "root" . "arguments" (list "$(VOLUMES)") }}
{{- $_ := set $job "variables" (include "quorate.rollbackVariable" $variable) }}
{{- $hook := dict "root" . "event" "rollback" "rule" "volumes-grew-use-upgrade" "weight" "0" }}
{{- include "quorate.hook" (set $hook "pod" (include "quorate.localPod" $job)) }}
{{- end }}
