#!/usr/bin/env bash
# Runs a command against a throwaway Kubernetes control plane with one node in each of three zones.
# There is no kubelet: pods are admitted and scheduled, and start only if the command uses
# kubelet.py. Needs root.
set -euo pipefail

if [ $$ != 1 ]; then
  state=$(mktemp -d)
  trap 'rm -rf "$state"' EXIT
  unshare --net --pid --fork --mount-proc --kill-child bash "$0" "$state" "$@"
  exit
fi
state=$1
shift

await() {
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt 300 ] || { tail "$state"/*.log; echo "timed out: $*" >&2; exit 1; }
    sleep 1
  done
}

ip link set lo up
openssl genrsa -out "$state/accounts.key" 2048 2>/dev/null
echo test,admin,1,system:masters >"$state/tokens.csv"
export KUBECONFIG=$state/kubeconfig KUBECACHEDIR=$state/cache
cat >"$KUBECONFIG" <<EOF
apiVersion: v1
kind: Config
current-context: test
contexts: [{name: test, context: {cluster: test, user: test}}]
users: [{name: test, user: {token: test}}]
clusters:
  - name: test
    cluster: {server: "https://127.0.0.1:6443", certificate-authority: certs/apiserver.crt}
EOF

etcd --data-dir "$state/etcd" &>"$state/etcd.log" &
kube-apiserver --etcd-servers=http://127.0.0.1:2379 --cert-dir="$state/certs" \
  --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none \
  --token-auth-file="$state/tokens.csv" --authorization-mode=RBAC --service-account-issuer=test \
  --service-account-key-file="$state/accounts.key" \
  --service-account-signing-key-file="$state/accounts.key" &>"$state/api.log" &
await kubectl get --raw /readyz
common=(--kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0)
kube-controller-manager "${common[@]}" --controllers='*,-nodelifecycle' &>"$state/manager.log" &
kube-scheduler "${common[@]}" &>"$state/scheduler.log" &

for zone in a b c; do
  kubectl create -f - >/dev/null <<EOF
apiVersion: v1
kind: Node
metadata:
  name: node-$zone
  labels: {kubernetes.io/hostname: node-$zone, topology.kubernetes.io/zone: zone-$zone}
status:
  capacity: {cpu: "16", memory: 64Gi, pods: "110"}
EOF
done
kubectl taint nodes --all node.kubernetes.io/not-ready- >/dev/null
await kubectl get serviceaccount default
"$@"
