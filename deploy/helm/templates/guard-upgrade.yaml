{{- /*
Checks only an upgrade that would stop something. So certificates can be renewed after they have
expired, and values that broke one pod can be put back.
*/}}
{{- $name := .Release.Name }}
{{- $namespace := .Release.Namespace }}
{{- $members := include "quorate.members" . | fromJsonArray }}
{{- $installed := include "quorate.installedFiles" . | fromJsonArray }}
{{- $checksum := include "quorate.podChecksum" . }}
{{- $restarts := false }}
{{- $dropped := list }}
{{- range $index, $file := $installed }}
  {{- if or (ge $index (len $members)) (ne (int $file.id) (int (index $members $index).id)) }}
    {{- $dropped = append $dropped (add1 $index) }}
  {{- end }}
  {{- with lookup "v1" "Pod" $namespace (printf "%s-%d" $name (add1 $index)) }}
    {{- $own := dig "metadata" "annotations" "checksum/pod" "" . }}
    {{- /* Pods of chart 0.2.0 lack this checksum, and are unready if any range lacks a quorum. */}}
    {{- $serves := and (not $own) (eq .status.phase "Running") }}
    {{- range .status.conditions }}
      {{- $serves = or $serves (and (eq .type "Ready") (eq .status "True")) }}
    {{- end }}
    {{- $restarts = or $restarts (and $serves (ne $own $checksum)) }}
  {{- end }}
{{- end }}

{{- if or $restarts $dropped }}
{{- $guard := dict "root" . "event" "upgrade" "id" (first $installed).id }}
{{- $pod := include "quorate.settingsPod" . }}
{{- $check := dict "rule" "needs-valid-settings" "weight" "0" "pod" $pod }}
{{- include "quorate.hook" (merge $check $guard) }}
{{- include "quorate.guard" (merge (dict "rule" "needs-all-members-up") $guard) }}
{{- if $dropped }}
{{- $keep := dict "rule" "must-keep-all-members" "without" $dropped }}
{{- include "quorate.guard" (merge $keep $guard) }}
{{- end }}

{{- $policy := lookup "networking.k8s.io/v1" "NetworkPolicy" $namespace $name }}
{{- if and $policy (not (contains "quorate/guard" (toJson $policy.spec))) }}
{{- $pods := dict "podSelector" (dict "matchLabels" (include "quorate.guardLabels" . | fromYaml)) }}
{{- $rule := dict "from" (list $pods) "ports" (list (dict "port" 7101)) }}
---
# The policy of chart 0.2.0 does not admit the jobs. Its rules are repeated, so that this one
# isolates no node if it is left behind.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-guard
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  podSelector: {{ toJson $policy.spec.podSelector }}
  policyTypes: [Ingress]
  ingress: {{ append ($policy.spec.ingress | default list) $rule | toJson }}
{{- end }}
{{- end }}
