{{/*
Takes root, name, caller, arguments and optionally a container's `variables`. A pod that runs
`quorate` with the certificate of the caller, which is a `pod` and the `id` of its node.
*/}}
{{- define "quorate.jobPod" -}}
{{- $own := include "quorate.identity" (merge (dict "root" .root) .caller) | fromJson }}
{{- include "quorate.podBasics" .root }}
containers:
  - name: {{ .name }}
    {{- include "quorate.containerBasics" .root | nindent 4 }}
    command:
      - /usr/local/bin/quorate
      {{- toYaml .arguments | nindent 6 }}
      - --tls-ca={{ include "quorate.caPath" .root }}
      - --tls-cert=/etc/quorate/certs/node.crt
      - --tls-key=/etc/quorate/certs/node.key
    {{- with .variables }}{{ nindent 4 . }}{{ end }}
    terminationMessagePolicy: FallbackToLogsOnError
    resources:
      requests: {cpu: 10m, memory: 64Mi}
      limits: {memory: 64Mi}
    volumeMounts:
      - {name: certs, mountPath: /etc/quorate/certs, readOnly: true}
volumes:
  - name: certs
    projected:
      defaultMode: 0440
      sources:
        {{- include "quorate.caSources" .root | nindent 8 }}
        - secret:
            name: {{ quote $own.secret }}
            items:
              - {key: {{ $own.stem }}.crt, path: node.crt}
              - {key: {{ $own.stem }}.key, path: node.key}
{{- end }}
