#!/usr/bin/env bash
# Rolls a cluster from the last release to this build, under load.
# Usage: [QUORATE=program] .ci/upgrade.sh [build | commit]. With `build`, it only builds that
# release, once, under target/. `commit` names it. Needs the git history, and Linux with iproute2.
set -euo pipefail
cd "$(dirname "$0")/.."
. .ci/install.sh

RELEASE=4d58bf61

# with_cargo FOLDER COMMIT: an unoptimised build, in a target folder of its own. That begins as a
# copy of the dependencies that `cargo test` has compiled, so that only our crates are built.
with_cargo() {
  local source=$1/source debug=${CARGO_TARGET_DIR:-target}/debug plain=() crate
  mkdir -p "$source/target/debug"
  git archive "$2" | tar -x -C "$source"
  if [ -d "$debug/deps" ]; then
    # Cargo holds this lock while it builds.
    flock "$debug/.cargo-lock" tar -c -C "$debug" --format=posix --exclude='*quorate*' \
      .fingerprint build deps | tar -x -C "$source/target/debug"
  fi
  for crate in $(sed -n 's/^\(quorate-[a-z]*\) = .*opt-level.*/\1/p' "$source/Cargo.toml"); do
    plain+=(--config "profile.dev.package.$crate.opt-level=0")
  done
  # With a test among the targets, the dependencies have the same features as in `cargo test`.
  env -C "$source" CARGO_INCREMENTAL=0 cargo build --quiet --locked --target-dir target \
    "${plain[@]}" --bin quorate --test engine_crash &
  trap 'kill $!; exit 143' TERM
  wait $!
  trap - TERM
  mv "$source/target/debug/quorate" "$1/"
  rm -rf "$source"
}

case "$*" in
  '' | build) once last-release with_cargo $RELEASE ;;
  commit) echo $RELEASE && exit 0 ;;
  *) echo "upgrade: unexpected \`$*\`; allowed: \`build\` or \`commit\`" >&2 && exit 2 ;;
esac
[ "$*" != build ] || exit 0
# The nodes listen as on separate machines, and have no users. The namespace keeps others out.
exec unshare --map-root-user --net sh -c 'ip link set lo up && exec "$@"' sh \
  tests/upgrade/roll.py --listen-everywhere \
  --old "$TOOLS/last-release/quorate" --new "${QUORATE:-target/release/quorate}"
