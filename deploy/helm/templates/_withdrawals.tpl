{{/*
A rollback would apply the Secrets that its target has stored, with credentials that have been
withdrawn since. This refuses it. Takes root and `permits`: all that gives access in this revision.

The ConfigMap has a key for each set of permits, present or earlier, of which none is withdrawn. A
revision's job fails unless its key is there. The ConfigMap is no hook, so it always changes with
the Secrets, even under --no-hooks. See also guard-rollback.yaml.
*/}}
{{- define "quorate.guardWithdrawals" -}}
{{- $name := print .root.Release.Name "-credentials" }}
{{- $new := list }}
{{- range .permits }}{{ $new = append $new (toJson . | sha256sum | trunc 16) }}{{ end }}
{{- $new = uniq $new }}

{{- /* What each upgrade has added, up to the first that added something withdrawn. */}}
{{- $installed := lookup "v1" "ConfigMap" .root.Release.Namespace $name }}
{{- $additions := list }}
{{- range dig "metadata" "annotations" "quorate/additions" "[]" $installed | fromJsonArray }}
  {{- $others := $new }}
  {{- range . }}{{ $others = without $others . }}{{ end }}
  {{- if ne (add (len $others) (len .)) (len $new) }}{{ break }}{{ end }}
  {{- $additions = append $additions . }}
  {{- $new = $others }}
{{- end }}
{{- with $new }}{{ $additions = append $additions . }}{{ end }}

{{- $permits := list }}
{{- $key := "" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{ include "quorate.labels" .root }}
  annotations: {quorate/additions: {{ toJson $additions | quote -}} }
data:
  {{- range $additions }}
  {{- $permits = concat $permits . }}
  {{- $key = sortAlpha $permits | toJson | sha256sum }}
  {{ quote $key }}: --version
  {{- end }}
{{- $variable := dict "root" .root "name" "CREDENTIALS" "configMap" "credentials" "key" $key }}
{{- $job := dict "root" .root "arguments" (list "$(CREDENTIALS)") }}
{{- $_ := set $job "variables" (include "quorate.rollbackVariable" $variable) }}
{{- $hook := dict "root" .root "event" "rollback" "rule" "would-restore-credentials" "weight" "3" }}
{{- include "quorate.hook" (set $hook "pod" (include "quorate.localPod" $job)) }}
{{- end }}
