#!/usr/bin/env bash
# Checks the files in deploy/ with their real tools, in namespaces of their own. No cloud resource
# is started.
#
#   deploy/check.sh [PART...]
#
# Needs Debian, root and micromamba. $QUORATE is the binary; the default is the release build.
# $LAST_RELEASE is the binary that upgrades start from; by default it is built from the history.
set -euo pipefail
cd "$(dirname "$0")/.."
. deploy/checks/tools.sh

PARTS=(helm pods cert_manager upgrades outage aws image compose systemd monitoring openapi)

# Runs a command without access to the network, and ends all its processes with it.
isolated() {
  need_debian ip iproute2
  unshare --net --pid --fork --mount-proc --kill-child \
    bash -c 'ip link set lo up; "$@"; exit' - "$@"
}

check_helm() {
  need_kubernetes
  helm lint --strict --quiet deploy/helm
  deploy/checks/with-kubernetes.sh python3 deploy/checks/chart.py
}

# on_pods FAMILY SCRIPT: runs a script beside a real kubelet, whose pods have IPv4 or IPv6.
on_pods() {
  need_quorate
  need_kubelet
  export IP_FAMILY=$1
  deploy/checks/with-kubernetes.sh deploy/checks/with-kubelet.sh python3 -u "deploy/checks/$2"
}

check_pods() {
  need_debian haproxy
  need_debian curl
  need_conda grpcurl grpcurl
  need_conda redis redis-server
  on_pods 4 lifecycle.py
}

check_cert_manager() {
  need_last_release
  on_pods 6 cert_manager.py
}

check_upgrades() {
  need_last_release
  on_pods 4 upgrades.py
}

check_outage() {
  need_quorate
  need_debian haproxy
  isolated python3 deploy/checks/outage.py
}

check_aws() {
  need_conda tofu opentofu terraform-provider-aws=6
  export AWS_ACCESS_KEY_ID=dummy AWS_SECRET_ACCESS_KEY=dummy AWS_EC2_METADATA_DISABLED=true
  export AWS_ENDPOINT_URL=http://127.0.0.1:9
  cp -r deploy/aws/*.tf deploy/aws/tests "$SCRATCH"
  cd "$SCRATCH"
  tofu fmt -check -diff -recursive
  # The packaged provider is found only under its full address.
  sed -i "s|hashicorp/aws|$(cd "$TOOLS/tofu/plugins" && echo */hashicorp/aws)|" versions.tf
  isolated tofu init -plugin-dir="$TOOLS/tofu/plugins" >/dev/null
  isolated tofu validate
  isolated tofu test
}

check_image() {
  need_quorate
  need_debian buildah
  isolated python3 deploy/checks/image.py
}

check_compose() {
  need_quorate
  need_conda compose docker-compose
  need_conda redis redis-server
  isolated python3 deploy/checks/compose.py
}

check_systemd() {
  need_quorate
  need_debian systemd-analyze systemd
  sed "s|/usr/local/bin/quorate|$QUORATE|" deploy/quorate.service >"$SCRATCH/quorate.service"
  # It exits with 0 on unknown keys, so any output is a failure.
  systemd-analyze verify "$SCRATCH/quorate.service" 2>&1 | diff /dev/null -
  systemd-analyze security --offline=true --threshold=20 "$SCRATCH/quorate.service" | tail -n 1
}

check_monitoring() {
  need_quorate
  need_prometheus
  promtool test rules deploy/monitoring/alerts.test.yaml
  isolated python3 deploy/checks/monitoring.py
}

check_openapi() {
  need_quorate
  need_python 'schemathesis==4.*'
  isolated python3 deploy/checks/openapi.py
}

[ $# -gt 0 ] || set -- "${PARTS[@]}"
for part; do
  declare -F "check_$part" >/dev/null ||
    { echo "unknown part $part; allowed: ${PARTS[*]}" >&2; exit 2; }
done
for part; do
  printf '\n== %s (%ss)\n' "$part" "$SECONDS"
  (
    SCRATCH=$(mktemp -d)
    export SCRATCH
    trap 'rm -rf "$SCRATCH"' EXIT
    "check_$part"
  )
done
printf '\npassed after %ss: %s\n' "$SECONDS" "$*"
