#!/usr/bin/env bash
# Runs experiments through a real sshd, a real Slurm and network namespaces. Needs root on Debian.
# The daemons live in private network, mount and process namespaces, and end with this script.
#
#   .ci/machines.sh [CHECK...]    default: ssh slurm namespaces orphans; also: crash allocation
set -euo pipefail
QUORATE=$(realpath "${QUORATE:-$(dirname "$0")/../target/release/quorate}")
export QUORATE

if [ $$ != 1 ]; then
  packages=(openssh-server openssh-client slurmctld slurmd slurm-client munge iproute2 procps
    faketime python3)
  if ! dpkg -s "${packages[@]}" &>/dev/null; then
    apt-get update -qq
    DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends "${packages[@]}" \
      >/dev/null
  fi
  state=$(mktemp -d)
  trap 'rm -rf "$state"' EXIT
  unshare --net --uts --pid --fork --mount-proc --kill-child bash "$0" "$state" "$@"
  exit
fi
state=$1
shift
[ $# != 0 ] || set -- ssh slurm namespaces orphans
cd "$state"
mount -t tmpfs -o mode=755 none /run
hostname localhost
ip link set lo up
ip link add switch up type bridge
ip address add 10.73.0.254/24 dev switch

await() {
  local limit=$((SECONDS + 120))
  until "$@" &>/dev/null; do
    [ $SECONDS -lt $limit ] || { tail ./*.log; echo "timed out: $*" >&2; exit 1; }
    sleep 0.2
  done
}

experiment=("$QUORATE" experiment --set "host_dir=$state" --set retry_disturbed=0 --set "targets=[]")
over_ssh=(--hosts "127.0.0.2,127.0.0.3,127.0.0.4")
nothing_runs() { ! pgrep -f "$state/quorate-0/|^srun |^/usr/bin/ssh "; }

start_sshd() {
  [ ! -e sshd.conf ] || return 0
  mkdir /run/sshd bin
  for key in host user; do ssh-keygen -q -t ed25519 -N '' -f $key.key; done
  cat >sshd.conf <<EOF
$(printf 'ListenAddress 127.0.0.%s\n' 2 3 4)
HostKey $state/host.key
AuthorizedKeysFile $state/user.key.pub
StrictModes no
PasswordAuthentication no
ForceCommand echo Welcome to this host; exec \$SSH_ORIGINAL_COMMAND
EOF
  echo "* $(cat host.key.pub)" >known_hosts
  printf '%s\n' "IdentityFile $state/user.key" "IdentityAgent none" \
    "UserKnownHostsFile $state/known_hosts" >ssh.conf
  printf '#!/bin/sh\nexec /usr/bin/ssh -F %s/ssh.conf "$@"\n' "$state" >bin/ssh
  chmod +x bin/ssh
  PATH=$state/bin:$PATH
  /usr/sbin/sshd -f "$state/sshd.conf" -E "$state/sshd.log"
  await ssh -n 127.0.0.2 true
}

slurm_is_idle() { [ "$(sinfo -h -t idle -o %D)" = 3 ]; }

start_slurm() {
  [ ! -e slurm.conf ] || return 0
  mkdir /run/munge controller
  (umask 077 && head -c 1024 /dev/urandom >/run/munge/key)
  munged --key-file=/run/munge/key --log-file=/run/munge/log --seed-file=/run/munge/seed
  export SLURM_CONF=$state/slurm.conf
  cat >slurm.conf <<EOF
ClusterName=test
SlurmctldHost=localhost(127.0.0.1)
SlurmUser=root
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
SelectType=select/cons_tres
SelectTypeParameters=CR_Core
SlurmdParameters=config_overrides
StateSaveLocation=$state/controller
SlurmctldLogFile=$state/slurmctld.log
SlurmdSpoolDir=$state/spool-%n
SlurmdPidFile=/run/slurmd-%n.pid
SlurmdLogFile=$state/slurmd-%n.log
$(for n in 1 2 3; do
    echo "NodeName=node$n NodeHostname=localhost NodeAddr=127.0.1.$n Port=1700$n CPUs=2"
  done)
PartitionName=all Nodes=node[1-3] Default=YES
EOF
  slurmctld
  for n in 1 2 3; do slurmd -N node$n; done
  await slurm_is_idle
}

check_ssh() {
  start_sshd
  "${experiment[@]}" smoke "${over_ssh[@]}" --set repeats=1 --out ssh
  grep -q 127.0.0.3 ssh/smoke/*/logs/001-n2.log
  if "${experiment[@]}" smoke --hosts 127.0.0.2,127.0.0.9 2>refused.log; then false; fi
  grep -A3 'cannot use host 127.0.0.9' refused.log | grep 'Connection refused'
}

check_crash() {
  start_sshd
  "${experiment[@]}" kill "${over_ssh[@]}"
}

check_slurm() {
  start_slurm
  salloc --nodes=3 --exclusive "${experiment[@]}" smoke --launcher slurm --set repeats=1 --out slurm
  grep -q ,node3, slurm/smoke/*/hosts.csv
}

# An allocation ends during the second trial. The run then continues without one.
check_allocation() {
  start_slurm
  local job
  job=$(sbatch --parsable --nodes=3 --exclusive --output=job.log \
    --wrap "exec ${experiment[*]@Q} smoke --launcher slurm --out allocation")
  await grep 'trial 2/6' job.log
  scancel "$job"
  await slurm_is_idle
  "$QUORATE" experiment --resume allocation/smoke/* --trust --hosts node1,node2,node3 2>&1 | tee resume.log
  grep -q 'already measured: [1-5]' resume.log
  [ -e allocation/smoke/*/trials/006 ]
}

# The runner is killed while one node is paused.
check_orphans() {
  start_sshd
  start_slurm
  for hosts in "${over_ssh[*]}" "--launcher slurm --hosts node1,node2,node3"; do
    # shellcheck disable=SC2086
    "${experiment[@]}" smoke $hosts --set phases.measure_s=600 \
      --set 'faults=[pause: {node: 2, at_s: 0, for_s: 500, every_s: 600}]' &>orphans.log &
    await pgrep --runstates T -f "$state/quorate-0/"
    [ "$(pgrep -cf "$state/quorate-0/")" = 6 ]
    kill -9 $!
    await nothing_runs
    [ -z "$(find quorate-0 -name 'host-*')" ]
  done
}

# Two load generators. The clocks of the second one are 50 ms ahead.
check_namespaces() {
  for n in 1 2 3; do
    ip netns add h$n
    ip link add port$n up master switch type veth peer name eth0 netns h$n
    ip -n h$n address add 10.73.0.$n/24 dev eth0
    for link in lo eth0; do ip -n h$n link set $link up; done
  done
  echo '[ $1 = h3 ] && exec faketime -m -f +0.05 $2; exec $2' >clock.sh
  "${experiment[@]}" smoke --launcher 'ip netns exec {host} sh clock.sh {host}' \
    --hosts h1=10.73.0.1,h2=10.73.0.2,h3=10.73.0.3 --set 'place={nodes: [h1, h2], load: [h2, h3]}' \
    --only quorum=2,2 --set repeats=1 --set records=20 --set 'expect=[durability, fresh_reads]' \
    --set cluster.engine=memory --out namespaces
  python3 - namespaces/smoke/*/trials/001 <<'EOF'
import json, sys
trial, hosts = (json.load(open(f"{sys.argv[1]}/{name}.json")) for name in ("trial", "hosts"))
count = sum(kind["outcomes"]["acknowledged"] for kind in trial["operations"])
offset, uncertainty = hosts[2]["clock_offset_ms"], hosts[2]["clock_uncertainty_ms"]
violations = [it["promise"] for it in trial.get("violations", [])]
print(f"{count} operations, clock {offset} ± {uncertainty} ms, violations: {violations}")
assert count == 500 * 2 and abs(offset - 50) <= uncertainty + 0.1
EOF
}

for check; do
  printf '\n-- %s (%ss)\n' "$check" $SECONDS
  "check_$check"
  await nothing_runs
done
printf '\nall machine checks passed after %ss\n' $SECONDS
