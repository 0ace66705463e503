{{- /*
A rollback runs the hooks that were rendered with its target, long before, in an image that has no
shell. They learn what is installed from ConfigMaps, whose keys replace the first argument of
`quorate`. With `--version`, a job passes at once.
*/}}
{{- $name := .Release.Name }}
{{- $members := include "quorate.members" . | fromJsonArray }}
{{- $pods := list (include "quorate.podChecksum" .) $members | toJson | sha256sum -}}
# A rollback to a revision with these pods restarts and drops none, and so needs no check.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-pods
  labels: {{ include "quorate.labels" . }}
data: { {{- quote $pods }}: --version}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-rollback
  annotations:
    helm.sh/hook: pre-rollback
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
data:
  PODS: cluster
  VOLUMES: --version
  CREDENTIALS: that revision has withdrawn credentials; run helm upgrade with its values

{{- /* The jobs require exactly the members of their revision, and none in the next 32 pods. */}}
{{- $nodes := list }}
{{- range $members }}{{ $nodes = append $nodes (print "n" (int .id)) }}{{ end }}
{{- $next := int (add1 (len $members)) }}
{{- $same := dict "members" $nodes "without" (untilStep $next (int (add $next 32)) 1) }}
{{- $guard := dict "root" . "event" "rollback" "caller" (dict "pod" 1 "id" (first $members).id) }}
{{- $variable := dict "root" . "name" "PODS" "configMap" "pods" "key" $pods }}
{{- $_ := set $guard "variables" (include "quorate.rollbackVariable" $variable) }}
{{- $_ := set $guard "command" (list "$(PODS)" "wait") }}
{{- include "quorate.guard" (merge (dict "rule" "needs-all-members-up" "weight" "1") $guard) }}
{{- $same = merge (dict "rule" "must-keep-all-members" "weight" "2") $same }}
{{- include "quorate.guard" (merge $same $guard) }}
