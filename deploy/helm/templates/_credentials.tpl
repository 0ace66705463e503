{{/*
Where the credentials are. `--reuse-values` omits the defaults that an installed chart did not
have, so templates read newer values with `dig`.
*/}}

{{/* Not empty if cert-manager issues the certificates. */}}
{{- define "quorate.issuer" -}}
{{ with dig "certManager" "issuerRef" dict .Values.credentials }}{{ toJson . }}{{ end }}
{{- end }}

{{/* The value `users` as JSON, without revoked users. */}}
{{- define "quorate.users" -}}
{{- $users := dict }}
{{- range $user, $settings := .Values.users }}
  {{- if and (kindIs "map" $settings) (not $settings.revoked) }}
    {{- $_ := set $users $user (omit $settings "revoked") }}
  {{- end }}
{{- end }}
{{- toJson $users }}
{{- end }}

{{/* Takes root and the `names` of the users that have a token. Forgotten values revoke none. */}}
{{- define "quorate.refuseOmittedUsers" -}}
{{- range $user := sortAlpha .names }}
  {{- if not (kindIs "map" (get ($.root.Values.users | default dict) $user)) }}
    {{- $keep := "To keep it, pass your values file or --reset-then-reuse-values" }}
    {{- $remove := printf "To remove it, add --set users.%s.revoked=true" $user }}
    {{- fail (printf "users omits %s, which has a token. %s. %s" $user $keep $remove) }}
  {{- end }}
{{- end }}
{{- end }}

{{/* With an existing Secret, the chart cannot revoke a user, and must not seem to. */}}
{{- define "quorate.refuseRevokedUsers" -}}
{{- range $user, $settings := .Values.users }}
  {{- if dig "revoked" false ($settings | default dict) }}
    {{- $why := printf "users.%s.revoked has no effect with credentials.existingSecret" $user }}
    {{- $cure := "Run `quorate users remove` on the users.yaml of that Secret" }}
    {{- fail (printf "%s. %s, and set users.%s.revoked=false" $why $cure $user) }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "quorate.nodesSecret" -}}
{{ .Values.credentials.existingSecret | default (print .Release.Name "-nodes") }}
{{- end }}

{{/*
Not empty if the CAs come with the certificates. cert-manager reissues those one by one, so under a
renewed CA the pods' Secrets differ for a time, and everybody must trust the CAs of all of them.
*/}}
{{- define "quorate.hasCaPerPod" -}}
{{- if and (include "quorate.issuer" .) (not .Values.credentials.existingSecret) }}true{{ end }}
{{- end }}

{{/* The file or folder with the trusted CAs, in a container that has `quorate.caSources`. */}}
{{- define "quorate.caPath" -}}
/etc/quorate/certs{{ if not (include "quorate.hasCaPerPod" .) }}/ca.crt{{ end }}
{{- end }}

{{/* Volume sources with the trusted CAs. */}}
{{- define "quorate.caSources" -}}
{{- if include "quorate.hasCaPerPod" . }}
  {{- include "quorate.filesOfPods" (dict "root" . "suffix" "ca.crt" "key" "ca.crt") }}
{{- else }}
  {{- $items := list (dict "key" "ca.crt" "path" "ca.crt") }}
  {{- $secret := dict "name" (include "quorate.nodesSecret" .) "items" $items }}
  {{- toYaml (list (dict "secret" $secret)) }}
{{- end }}
{{- end }}

{{/* Takes root, pod and id. Gives the `secret` with that node's files, and their `stem` in it. */}}
{{- define "quorate.identity" -}}
{{- if include "quorate.issuer" .root }}
  {{- dict "secret" (printf "%s-%d-tls" .root.Release.Name (int .pod)) "stem" "tls" | toJson }}
{{- else }}
  {{- dict "secret" (include "quorate.nodesSecret" .root) "stem" (print "n" (int .id)) | toJson }}
{{- end }}
{{- end }}

{{/*
Takes root, a suffix, and the key in the Secret unless that ends in the same suffix. Gives volume
sources with a file POD.SUFFIX for each pod. They include pods that do not exist yet, in blocks of
16, so that scaling rarely restarts pods.
*/}}
{{- define "quorate.filesOfPods" -}}
{{- $root := .root }}
{{- $items := dict }}
{{- range $index := until (int (mul 16 (div (add $root.Values.replicas 15) 16))) }}
  {{- $pod := add1 $index }}
  {{- $id := get $root.Values.ids (toString $pod) | default $pod }}
  {{- $own := include "quorate.identity" (dict "root" $root "pod" $pod "id" $id) | fromJson }}
  {{- $path := printf "%s-%d.%s" $root.Release.Name $pod $.suffix }}
  {{- $item := dict "key" ($.key | default (print $own.stem "." $.suffix)) "path" $path }}
  {{- $_ := set $items $own.secret (append (get $items $own.secret | default list) $item) }}
{{- end }}
{{- $sources := list }}
{{- range $name, $files := $items }}
  {{- $secret := dict "name" $name "optional" true "items" $files }}
  {{- $sources = append $sources (dict "secret" $secret) }}
{{- end }}
{{- toYaml $sources }}
{{- end }}

{{/* Takes root and member. Gives the DNS names of its certificate, as a JSON list. */}}
{{- define "quorate.dnsNames" -}}
{{- $name := .root.Release.Name }}
{{- $short := print $name "." .root.Release.Namespace }}
{{- $node := printf "n%d.node.quorate.internal" (int .member.id) }}
{{- $own := list $node (trimSuffix ":7101" .member.grpc) "node.quorate.internal" "localhost" }}
{{- $full := print $short ".svc." .root.Values.clusterDomain }}
{{- $service := list $name $short (print $short ".svc") $full }}
{{- concat $own $service .root.Values.credentials.hosts | toJson }}
{{- end }}
