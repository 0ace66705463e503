{{- with $issuer := include "quorate.issuer" . }}
{{- range $index, $member := include "quorate.members" $ | fromJsonArray }}
{{- $own := include "quorate.identity" (dict "root" $ "pod" (add1 $index)) | fromJson }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $.Release.Name }}-{{ add1 $index }}
  labels: {{ include "quorate.labels" $ }}
spec:
  secretName: {{ $own.secret }}
  issuerRef: {{ $issuer }}
  commonName: n{{ int $member.id }}.node.quorate.internal
  dnsNames: {{ include "quorate.dnsNames" (dict "root" $ "member" $member) }}
  ipAddresses: [127.0.0.1, "::1"]
  duration: {{ mul 24 $.Values.credentials.days }}h0m0s
  usages: [digital signature, server auth, client auth]
  # A running node sees a renewed certificate, but not a new key.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
{{- end }}
{{- end }}
