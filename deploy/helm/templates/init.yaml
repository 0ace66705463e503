{{- /* Not a hook: with --wait, Helm runs those only when the pods are ready. */}}
{{- $name := .Release.Name }}
{{- $labels := include "quorate.initLabels" . }}
{{- /* An upgrade that corrects a failed installation must still found the cluster. */}}
{{- $pending := .Release.IsInstall }}
{{- range (lookup "batch/v1" "Job" .Release.Namespace "").items }}
  {{- $own := eq (dig "metadata" "labels" "quorate/init" "" .) $name }}
  {{- $pending = or $pending (and $own (not (dig "status" "succeeded" 0 .))) }}
{{- end }}
{{- if $pending }}
{{- $first := include "quorate.members" . | fromJsonArray | first }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-init-{{ .Release.Revision }}
  labels: {{ $labels }}
spec:
  template:
    metadata:
      labels: {{ $labels }}
    spec:
      restartPolicy: OnFailure
      {{- $arguments := list "cluster" "init" (print "--cluster=" $first.grpc) }}
      {{- $caller := dict "pod" 1 "id" $first.id }}
      {{- $job := dict "root" . "name" "init" "caller" $caller "arguments" $arguments }}
      {{- include "quorate.jobPod" $job | nindent 6 }}
{{- end }}
