{{- /* Generates what is missing, and keeps what an earlier installation has generated. */}}
{{- $permits := list (list .Values.credentials.existingSecret (include "quorate.issuer" .)) }}
{{- if .Values.credentials.existingSecret }}
{{- include "quorate.refuseRevokedUsers" . }}
{{- else }}
{{- $name := .Release.Name }}
{{- $namespace := .Release.Namespace }}
{{- $kept := (lookup "v1" "Secret" $namespace (print $name "-ca")).data | default dict }}
{{- $ca := "" }}
{{- if not (include "quorate.issuer" .) }}
  {{- if hasKey $kept "ca.key" }}
    {{- $ca = buildCustomCert (get $kept "ca.crt") (get $kept "ca.key") }}
  {{- else }}
    {{- $ca = genCAWithKey (print $name " CA") 3650 (genPrivateKey "ecdsa") }}
  {{- end }}
  {{- $_ := set $kept "ca.crt" (b64enc $ca.Cert) }}
  {{- $_ := set $kept "ca.key" (b64enc $ca.Key) }}
{{- end }}
{{- $keep := pick $kept "ca.crt" "ca.key" }}

{{- $installed := lookup "v1" "Secret" $namespace (print $name "-nodes") }}
{{- $file := dig "data" "users.yaml" "" $installed | b64dec | fromYaml }}
{{- $known := keys ($file.users | default dict) }}
{{- range $key, $_ := ternary $kept dict .Release.IsInstall }}
  {{- if hasSuffix ".token" $key }}{{ $known = append $known (trimSuffix ".token" $key) }}{{ end }}
{{- end }}
{{- include "quorate.refuseOmittedUsers" (dict "root" . "names" $known) }}

{{- /* A name that is used again gets a new token, and its earlier certificates stay revoked. */}}
{{- $wanted := include "quorate.users" . | fromJson }}
{{- $removed := get $kept "removed" | b64dec | default "{}" | fromJson }}
{{- range $known }}
  {{- if not (hasKey $wanted .) }}{{ $_ := set $removed . list }}{{ end }}
{{- end }}
{{- with $removed }}{{ $_ := set $keep "removed" (toJson . | b64enc) }}{{ end }}
{{- $reused := dict }}

{{- $users := dict }}
{{- range $user, $settings := $wanted }}
{{- if hasKey $removed $user }}{{ $_ := set $reused $user list }}{{ end }}
{{- $secret := print $name "-user-" $user }}
{{- $copy := print $user ".token" }}
{{- $token := lookup "v1" "Secret" $namespace $secret | dig "data" "token" "" }}
{{- /* At an upgrade, a missing Secret asks for a new token. */}}
{{- if $.Release.IsInstall }}{{ $token = $token | default (get $kept $copy) }}{{ end }}
{{- $token = b64dec $token | default (randAlphaNum 43) }}
{{- $_ := set $keep $copy (b64enc $token) }}
{{- $hashes := list (print "sha256:" (sha256sum $token)) }}
{{- $_ := set $users $user (merge (dict "tokens" $hashes) $settings) }}
{{- range concat $hashes ($settings.grants | default list) }}
  {{- $permits = append $permits (list $user .) }}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ quote $secret }}
  labels: {{ include "quorate.labels" $ }}
data:
  {{- with $ca }}
  ca.crt: {{ b64enc .Cert }}
  {{- end }}
  token: {{ b64enc $token }}
{{- end }}
---
# Outlives the release, as the volumes do, so that clients can use a reinstalled cluster.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-ca
  labels: {{ include "quorate.labels" . }}
  annotations: {helm.sh/resource-policy: keep}
data: {{ toJson $keep }}

{{- $notes := dig "metadata" "annotations" dict $installed }}
{{- $keyGeneration := dig "keyGeneration" 1 .Values.credentials | toString }}
{{- $permits = append $permits (list (get $keep "ca.crt") $keyGeneration $removed) }}
{{- $hasKeys := eq $keyGeneration (dig "quorate/key-generation" "1" $notes) }}
{{- $files := ternary ($installed.data | default dict) dict $hasKeys }}
{{- $inputs := list .Values.credentials (get $keep "ca.crt") | toJson | sha256sum }}
{{- $renews := ne $inputs (get $notes "checksum/inputs") }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-nodes
  labels: {{ include "quorate.labels" . }}
  annotations:
    checksum/inputs: {{ quote $inputs }}
    quorate/key-generation: {{ quote $keyGeneration }}
data:
  {{- $usersFile := dict "users" $users }}
  {{- with $reused }}{{ $_ := set $usersFile "allowed_certificates" . }}{{ end }}
  users.yaml: {{ toYaml $usersFile | b64enc }}
  {{- if $ca }}
  ca.crt: {{ b64enc $ca.Cert }}
  {{- range include "quorate.members" . | fromJsonArray }}
  {{- $node := printf "n%d" (int .id) }}
  {{- $key := get $files (print $node ".key") | b64dec | default (genPrivateKey "ecdsa") }}
  {{- $certificate := get $files (print $node ".crt") | b64dec }}
  {{- if or $renews (not $certificate) }}
    {{- $names := include "quorate.dnsNames" (dict "root" $ "member" .) | fromJsonArray }}
    {{- $days := int $.Values.credentials.days }}
    {{- $new := genSignedCertWithKey $node (list "127.0.0.1" "::1") $names $days $ca $key }}
    {{- $certificate = $new.Cert }}
  {{- end }}
  {{ $node }}.crt: {{ b64enc $certificate }}
  {{ $node }}.key: {{ b64enc $key }}
  {{- end }}
  {{- end }}
{{- end }}
{{- include "quorate.guardWithdrawals" (dict "root" . "permits" $permits) }}
