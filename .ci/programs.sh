#!/usr/bin/env bash
# Checks the Rust programs of the last release, unchanged, against this checkout: its `examples/`,
# and the crate that its `quorate new` writes for each family. `.ci/python.sh test last-release`
# does the same for Python. Run it after `cargo test`, whose libraries it uses; it builds no other.
# Usage: [OLD=program] .ci/programs.sh. Needs the git history, and python3.
set -euo pipefail
cd "$(dirname "$0")/.."
. .ci/install.sh
[ $# = 0 ] || { echo "programs: unexpected \`$*\`; it takes no arguments" >&2 && exit 2; }

[ -n "${OLD:-}" ] || .ci/upgrade.sh build
old=$(realpath "${OLD:-$TOOLS/last-release/quorate}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git archive "$(.ci/upgrade.sh commit)" examples | tar -x -C "$work"

# The very selection of `cargo test`, so that Cargo only lists what it has built.
cargo test --no-run --quiet --message-format json ${PROFILE:+--profile "$PROFILE"} |
  python3 .ci/libraries.py quorate schemars serde serde_json tokio >"$work/libraries"

# compile NAME FILE OPTION...
compile() {
  CARGO_PKG_NAME=$1 CRATE_COMMIT=unknown rustc --edition 2024 --crate-name "$1" \
    --out-dir "$work/bin" "@$work/libraries" "${@:2}"
}

# Shows the output of a command only if it fails.
quietly() {
  "$@" >"$work/log" 2>&1 || { cat "$work/log" && echo "programs: \`$*\` fails" >&2 && exit 1; }
}

for file in "$work"/examples/*.rs; do
  name=$(basename "$file" .rs)
  case $name in
    embedded_engine)
      compile "$name" "$file"
      quietly "$work/bin/$name" "$work/stock"
      grep -qx 'stock:tea = 12' "$work/log"
      ;;
    custom_strategy)
      compile "$name" "$file"
      quietly env -C "$work" "bin/$name" experiment examples/strategies/detection.yaml --dry-run
      ;;
    # These need a cluster. `cargo test` runs their successors.
    *) compile "$name" "$file" --emit metadata ;;
  esac
  rm -f "$work/bin/$name"
  echo "example $name: ok (${SECONDS}s)"
done

for file in "$work"/examples/strategies/*.yaml; do
  family=$(basename "$file" .yaml)
  name=my_$family
  quietly "$old" new "$family" "$name" --dir "$work/$name" --quorate .
  compile "$name" "$work/$name/src/main.rs"
  export "CARGO_BIN_EXE_$name=$work/bin/$name"
  compile laws "$work/$name/tests/laws.rs" --test
  quietly env -C "$work/$name" "$work/bin/laws"
  grep -q '^test the_strategies_are_safe ... ok' "$work/log"
  quietly env -C "$work/$name" "$work/bin/$name" experiment experiment.yaml --dry-run
  rm "$work/bin/$name"
  echo "crate $name: ok (${SECONDS}s)"
done
