{{/*
A job that must pass before an upgrade or rollback. Takes:

  root, event  The chart's context, and upgrade or rollback.
  rule         Ends the job's name, which Helm's error shows.
  weight, pod  Its place among the hooks, and its pod's spec.
*/}}
{{- define "quorate.hook" -}}
{{- $labels := include "quorate.guardLabels" .root }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ trunc 28 .root.Release.Name | trimSuffix "." }}-{{ .event }}-{{ .rule }}
  labels: {{ $labels }}
  annotations:
    helm.sh/hook: pre-{{ .event }}
    helm.sh/hook-weight: {{ quote .weight }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  # Allows for pulling the image.
  activeDeadlineSeconds: {{ add (include "quorate.guardSeconds" .root) 240 }}
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels: {{ $labels }}
    spec:
      restartPolicy: Never
      {{- nindent 6 .pod }}
{{- end }}

{{- define "quorate.guardSeconds" -}}
{{ .Values.guard | default dict | dig "timeoutSeconds" 30 | int }}
{{- end }}

{{/*
A hook that fails unless all members of the cluster are up and at rest. Takes root, event, rule,
weight and:

  caller     The `pod` and the `id` of the node whose certificate the job uses.
  members    Nodes that must be members.
  without    Numbers of pods that the job cannot reach, because their names lead to its own
             loopback. It then passes only if none of them is a member.
  command    Replaces `cluster wait`.
  variables  Those of the container.
*/}}
{{- define "quorate.guard" -}}
{{- $root := .root }}
{{- $seeds := list }}
{{- range include "quorate.members" $root | fromJsonArray }}
  {{- $seeds = append $seeds .grpc }}
{{- end }}
{{- $timeout := print "--timeout-ms=" (include "quorate.guardSeconds" $root) "000" }}
{{- $flags := list (print "--cluster=" (join "," $seeds)) $timeout }}
{{- $command := .command | default (list "cluster" "wait") }}
{{- $arguments := concat $command (.members | default list) $flags }}
{{- $job := dict "root" $root "name" "guard" "caller" .caller "arguments" $arguments }}
{{- $_ := set $job "variables" .variables }}
{{- $pod := include "quorate.jobPod" $job }}
{{- $names := list }}
{{- range .without }}
  {{- $host := printf "%s-%d.%s" $root.Release.Name . (include "quorate.peerDomain" $root) }}
  {{- $names = append $names $host }}
{{- end }}
{{- with $names }}
  {{- $pod = print $pod "\nhostAliases:\n" (dict "ip" "127.0.0.1" "hostnames" . | list | toYaml) }}
{{- end }}
{{- include "quorate.hook" (merge (dict "pod" $pod) .) }}
{{- end }}

{{/* Takes root, arguments and optionally variables. A pod that runs `quorate` on its own. */}}
{{- define "quorate.localPod" -}}
{{- include "quorate.podBasics" .root }}
containers:
  - name: guard
    {{- include "quorate.containerBasics" .root | nindent 4 }}
    command: {{ prepend .arguments "/usr/local/bin/quorate" | toJson }}
    {{- with .variables }}{{ nindent 4 . }}{{ end }}
    terminationMessagePolicy: FallbackToLogsOnError
    resources:
      requests: {cpu: 10m, memory: 64Mi}
      limits: {memory: 64Mi}
{{- end }}

{{/*
A pod in which the new image validates the new settings. All pods share the node files, so an
invalid setting would keep any pod from restarting. values.schema.json validates the users.
Without them, only loopback addresses are valid.
*/}}
{{- define "quorate.settingsPod" -}}
{{- $founders := include "quorate.founders" . }}
{{- $cluster := omit (include "quorate.cluster" . | fromJson) "tls" "users" }}
{{- $id := printf "--id=%d" (int (fromJsonArray $founders | first).id) }}
{{- $settings := print "--set=cluster=" (toJson $cluster) | replace "$" "$$" }}
{{- $listen := `--set=listen={grpc: "127.0.0.1:7101", http: "127.0.0.1:7201"}` }}
{{- $arguments := list "serve" "--check" $id (print "--set=members=" $founders) $listen $settings }}
{{- include "quorate.localPod" (dict "root" . "arguments" $arguments) }}
{{- end }}

{{/*
Takes root, name, configMap and key. A variable for a rollback's job, whose value is that key of an
installed ConfigMap. If there is no such key, the default from guard-rollback.yaml applies.
*/}}
{{- define "quorate.rollbackVariable" -}}
{{- $source := dict "name" (print .root.Release.Name "-" .configMap) "key" .key "optional" true -}}
envFrom: [{configMapRef: {name: {{ .root.Release.Name }}-rollback}}]
env: [{name: {{ .name }}, valueFrom: {configMapKeyRef: {{ toJson $source -}} }}]
{{- end }}
