{{- $labels := include "quorate.labels" . }}
{{- /* The template of the claims is immutable. claims.yaml grows the volumes. */}}
{{- $size := .Values.storage.initialSize | default .Values.storage.size }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
  {{- $size = (first .spec.volumeClaimTemplates).spec.resources.requests.storage }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{ $labels }}
  {{- if include "quorate.ownsClaims" . }}
  annotations: {quorate/owns-claims: "true"}
  {{- end }}
spec:
  replicas: {{ .Values.replicas }}
  ordinals: {start: 1}
  serviceName: {{ .Release.Name }}-peers
  # The first pod cannot become ready alone. Updates replace one pod at a time, from the last, but
  # ignore whether earlier pods are ready; the guard hooks check that.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {{ $labels }}
  template:
    metadata:
      labels: {{ $labels }}
      annotations:
        checksum/pod: {{ include "quorate.podChecksum" . | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "quorate.nodePod" . | nindent 6 }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ quote $size }}
