#!/usr/bin/env bash
# Checks real nodes under faults for linearizability, with Porcupine; see docs/internals/blackbox.md.
# Usage: [QUORATE=program] .ci/blackbox.sh [option of the test]... Needs Linux and Go 1.26.
set -euo pipefail
cd "$(dirname "$0")/.."

QUORATE=$(realpath "${QUORATE:-target/release/quorate}")
OUT=$(realpath -m "${CARGO_TARGET_DIR:-target}/blackbox")
cd tests/blackbox

unformatted=$(gofmt -d .) && [ -z "$unformatted" ] || { echo "$unformatted" && exit 1; }
go vet ./...
go test ./...
go build -o "$OUT/blackbox" .

echo 'Keys at level one must fail:'
rm -rf "$OUT/level-one"
code=0
"$OUT/blackbox" -quorate "$QUORATE" -out "$OUT/level-one" -level-one -faults partition \
  -duration 5s || code=$?
if [ $code != 1 ]; then
  echo "blackbox: expected a violation (exit code 1) at level one, but got exit code $code" >&2
  exit 1
fi
rm -rf "$OUT/level-one"

printf '\nThey did. Conditional writes that race must be refused or right:\n'
"$OUT/blackbox" -quorate "$QUORATE" -out "$OUT" -races

printf '\nLinearizable keys must pass:\n'
exec "$OUT/blackbox" -quorate "$QUORATE" -out "$OUT" "$@"
