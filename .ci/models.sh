#!/usr/bin/env bash
# Checks the models of the protocol with spin, and that each planted mistake fails.
# Usage: .ci/models.sh [-DOPERATIONS=2] [-DROUNDS=3] [-DDELETES=1] [-DMISTAKE=NAME]
#        .ci/models.sh disks [-DEPOCHS=3] [-DROUNDS=2] [-DWIPES=2] [-DIMAGE=0] [-DMISTAKE=NAME]
# With arguments it runs that one search. Needs a C compiler and 3 GB; MEMORY_MB allows more.
set -euo pipefail
models=$(realpath "$(dirname "$0")/../tests/models")

given=$#
if [ "${1:-}" = disks ]; then
  shift
  name=disks bounds='EPOCHS=[1-4]|ROUNDS=[1-5]|WIPES=[0-3]|IMAGE=[0-2]'
  allowed='-DEPOCHS=1 to 4, -DROUNDS=1 to 5, -DWIPES=0 to 3, -DIMAGE=0 to 2'
else
  name=register bounds='OPERATIONS=[1-3]|ROUNDS=[1-5]|DELETES=[01]'
  allowed='-DOPERATIONS=1 to 3, -DROUNDS=1 to 5, -DDELETES=0 or 1'
fi
for option; do
  if ! [[ $option =~ ^-D($bounds|MISTAKE=[A-Z_]+)$ ]]; then
    echo "unexpected \`$option\`; allowed: $allowed, -DMISTAKE=NAME" >&2
    exit 2
  fi
done

if ! command -v spin >/dev/null; then
  [ "$(id -u)" = 0 ] || { echo 'install spin, the model checker' >&2; exit 1; }
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends spin >/dev/null
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

# search OPTIMISATION OPTION...: leaves spin's report in `report`, and a trail if it finds an error.
search() {
  rm -f ./*.trail
  spin -a "${@:2}" "$models/$name.pml"
  cc "$1" -w -DSAFETY -DMEMLIM="${MEMORY_MB:-3000}" -o pan pan.c
  ./pan -n -w25 >report || true
}

# A search that runs out of memory or depth also ends with "errors: 0".
holds() {
  search -O2 "$@"
  if ! grep -q 'errors: 0$' report || grep -Eq 'not completed|too small|MEMLIM|out of memory' report
  then
    cat report
    if [ -e $name.pml.trail ]; then spin -k $name.pml.trail -t -p "$@" "$models/$name.pml"; fi
    echo "the model fails, or its search is incomplete: $*" >&2
    exit 1
  fi
  echo "holds in $(awk '/states, stored/ {print $1}' report) states: $name $*"
}

fails() {
  search -O1 "-DMISTAKE=$1" "${@:2}"
  grep -q '^pan:1: assertion violated' report || { cat report; echo "$1 is not found" >&2; exit 1; }
  echo "found: $1"
}

if [ "$given" -gt 0 ]; then
  holds "$@"
  if [[ $* = *-DMISTAKE=* ]]; then
    echo 'but only because these bounds are too small to show the mistake' >&2
    exit 1
  fi
  exit
fi

retries=(-DOPERATIONS=2 -DROUNDS=3)
riders=(-DOPERATIONS=3 -DROUNDS=2)
holds "${retries[@]}"
holds "${riders[@]}"
# These need no tombstones, and are found sooner without.
for mistake in LATE_REFUSAL RESTART_REFUSAL MAJORITY_REFUSAL NO_VERSIONS NO_OVERRULE READ_NEWEST \
  STREAK_GAP STREAK_TWICE; do
  fails "$mistake" "${retries[@]}" -DDELETES=0
done
fails LATE_RIDER "${riders[@]}"
fails NO_FLOOR "${retries[@]}"

name=disks
holds
for mistake in NO_ADMISSION NO_WAIT OLD_CONSENT NO_RECORD NO_REFUSAL; do
  fails "$mistake"
done
image=(-DIMAGE=1 -DEPOCHS=2 -DROUNDS=1 -DWIPES=0)
holds "${image[@]}"
fails NO_HOLD "${image[@]}"
fails NO_SAVE "${image[@]}"
holds -DIMAGE=2
fails NO_REREAD -DIMAGE=2
