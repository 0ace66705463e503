{{- /*
Checks only an upgrade that would stop something. So certificates can be renewed after they have
expired, and values that broke one pod can be put back.

A rollout goes from the last pod to the first, and waits for each. Pods at which one has stalled
may therefore be down, if they come before every pod that this upgrade would stop.
*/}}
{{- $name := .Release.Name }}
{{- $namespace := .Release.Namespace }}
{{- $members := include "quorate.members" . | fromJsonArray }}
{{- $installed := include "quorate.installedFiles" . | fromJsonArray }}
{{- $checksum := include "quorate.podChecksum" . }}
{{- $restarts := false }}
{{- $outdated := "" }}
{{- $dropped := list }}
{{- $kept := list }}
{{- $down := list }}
{{- $callers := list }}
{{- $stalled := list }}
{{- range $index, $file := $installed }}
  {{- $node := printf "n%d" (int $file.id) }}
  {{- if or (ge $index (len $members)) (ne (int $file.id) (int (index $members $index).id)) }}
    {{- $dropped = append $dropped (add1 $index) }}
  {{- else }}
    {{- $kept = append $kept $node }}
  {{- end }}
  {{- $pod := lookup "v1" "Pod" $namespace (printf "%s-%d" $name (add1 $index)) }}
  {{- $own := dig "metadata" "annotations" "checksum/pod" "" $pod }}
  {{- $serves := false }}
  {{- range dig "status" "conditions" list $pod }}
    {{- $serves = or $serves (and (eq .type "Ready") (eq .status "True")) }}
  {{- end }}
  {{- /* The cluster refuses the certificate of a node that has left, whose pod is never ready. */}}
  {{- $caller := dict "pod" (add1 $index) "id" $file.id }}
  {{- $isMember := and $serves (has $node $kept) }}
  {{- $callers = ternary (prepend $callers $caller) (append $callers $caller) $isMember }}
  {{- if not $serves }}
    {{- $down = append $down $node }}
    {{- if and $restarts $own (ne $own $outdated) }}{{ $stalled = append $stalled $node }}{{ end }}
  {{- else if ne $own $checksum }}
    {{- $restarts = true }}
    {{- $outdated = $own }}
    {{- $stalled = list }}
  {{- end }}
{{- end }}

{{- if or $restarts $dropped }}
{{- $guard := dict "root" . "event" "upgrade" "caller" (first $callers) }}
{{- $pod := include "quorate.settingsPod" . }}
{{- $check := dict "rule" "needs-valid-settings" "weight" "0" "pod" $pod }}
{{- include "quorate.hook" (merge $check $guard) }}
{{- if and $stalled (eq (len $stalled) (len $down)) (not $dropped) }}
  {{- $others := dict "rule" "needs-other-members-up" "weight" "1" "members" $stalled }}
  {{- $_ := set $others "command" (list "cluster" "can-stop") }}
  {{- include "quorate.guard" (merge $others $guard) }}
{{- else }}
  {{- include "quorate.guard" (merge (dict "rule" "needs-all-members-up" "weight" "1") $guard) }}
  {{- if $dropped }}
    {{- $keep := dict "rule" "must-keep-all-members" "weight" "2" "without" $dropped }}
    {{- include "quorate.guard" (merge $keep $guard) }}
  {{- end }}
  {{- /* A pod whose node has left never becomes ready, so the rollout would end there. */}}
  {{- if $restarts }}
    {{- $left := dict "rule" "lower-replicas-or-set-ids" "weight" "3" "members" $kept }}
    {{- include "quorate.guard" (merge $left $guard) }}
  {{- end }}
{{- end }}
{{- end }}
