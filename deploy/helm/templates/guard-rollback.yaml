{{- /*
A rollback runs the hooks that were rendered with its target, long before. They know only the
members of that revision, so they require exactly those, and no member in the next 32 pods.
*/}}
{{- $members := include "quorate.members" . | fromJsonArray }}
{{- $nodes := list }}
{{- range $members }}{{ $nodes = append $nodes (print "n" (int .id)) }}{{ end }}
{{- $next := int (add1 (len $members)) }}
{{- $same := dict "members" $nodes "without" (untilStep $next (int (add $next 32)) 1) }}
{{- $guard := dict "root" . "event" "rollback" "id" (first $members).id }}
{{- include "quorate.guard" (merge (dict "rule" "needs-all-members-up") $guard) }}
{{- include "quorate.guard" (merge (dict "rule" "must-keep-all-members") $same $guard) }}
