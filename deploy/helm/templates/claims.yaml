{{- /*
The StatefulSet uses these claims, which unlike its template can grow. With zones, each pod follows
its volume into one.
*/}}
{{- if include "quorate.ownsClaims" . }}
{{- range $index, $claim := include "quorate.claims" . | fromJsonArray }}
{{- $class := $.Values.storage.className }}
{{- with $.Values.zones }}
  {{- $class = (index . (mod $index (len .))).storageClass }}
{{- end }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $claim.name }}
  labels: {{ include "quorate.labels" $ }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  accessModes: [ReadWriteOnce]
  {{- if or $class $.Values.zones }}
  storageClassName: {{ quote $class }}
  {{- end }}
  resources:
    requests:
      storage: {{ quote $claim.size }}
{{- end }}
{{- end }}
