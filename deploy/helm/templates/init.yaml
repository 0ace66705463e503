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
      automountServiceAccountToken: false
      enableServiceLinks: false
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: init
          image: {{ print .Values.image.repository ":" (.Values.image.tag | default .Chart.AppVersion) | quote }}
          command:
            - /usr/local/bin/quorate
            - cluster
            - init
            - --cluster={{ $first.grpc }}
            - --tls-ca=/etc/quorate/certs/ca.crt
            - --tls-cert=/etc/quorate/certs/n{{ int $first.id }}.crt
            - --tls-key=/etc/quorate/certs/n{{ int $first.id }}.key
          resources:
            requests: {cpu: 10m, memory: 64Mi}
            limits: {memory: 64Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: certs, mountPath: /etc/quorate/certs, readOnly: true}
      volumes:
        - name: certs
          secret:
            secretName: {{ .Values.credentials.existingSecret | default (print $name "-nodes") | quote }}
            defaultMode: 0440
{{- end }}
