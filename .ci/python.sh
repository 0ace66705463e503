#!/usr/bin/env bash
# Builds the wheel, installs it in a new environment outside the checkout, and tests it there without
# cargo on the PATH. The wheel stays in target/dist.
# Usage: .ci/python.sh [build | test [last-release]]. `build` only builds the wheel and runs clippy; `test`
# does the rest. `last-release` adds those tests and example strategies of that release that have changed.
# PROFILE names another Cargo profile than `release`.
set -euo pipefail
cd "$(dirname "$0")/.."
. .ci/install.sh
case "$*" in
  '' | build | test | 'test last-release') ;;
  *) echo "python: unexpected \`$*\`; allowed: \`build\`, \`test\` or \`test last-release\`" >&2 && exit 2 ;;
esac

root=$PWD dist=$(realpath -m "${CARGO_TARGET_DIR:-target}/dist")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

build() {
  # After the binary, only these may be compiled. Another crate would have got a further feature.
  OWN='pyo3[a-z-]*|target-lexicon|quorate-python[a-z-]*'
  once maturin with_pip maturin==1.17.3
  cargo build --locked --quiet --profile "${PROFILE:-release}"
  rm -rf "$dist"
  PATH=$TOOLS/maturin/bin:$PATH CARGO_TERM_COLOR=never deploy/release.sh "$dist" 2>"$work/build.log" ||
    { cat "$work/build.log"; exit 1; }
  if grep -E '^ +Compiling' "$work/build.log" | grep -Ev "Compiling ($OWN) "; then
    echo 'the wheel has not reused the libraries of the binary' >&2
    exit 1
  fi
  # The selection of .ci/run and the Python crates, so that nothing else is checked again.
  cargo clippy --locked --quiet --workspace --all-targets ${PROFILE:+--profile "$PROFILE"} -- -D warnings
}
[ "${1:-}" = test ] || build
[ "$*" != build ] || exit 0

with_linters
with_pip "$work/env" "$dist"/*.whl pandas==3.1.1 pytest==9.2.0 pytest-xdist==3.9.0
plain=$(find "$dist" -name "quorate-*" ! -name "*.whl")
if [ "${2:-}" = last-release ]; then
  mkdir "$work/old"
  git archive "$(.ci/upgrade.sh commit)" python/tests examples | tar -x -C "$work/old"
  # Its tests read saved results and experiments of the checkout.
  for it in *; do [ -e "$work/old/$it" ] || ln -s "$root/$it" "$work/old/"; done
fi
go build -C tests/blackbox -o "$work/blackbox" .
cd "$work"
export PATH=$work/env/bin:/usr/bin:/bin PLAIN_QUORATE=$plain PYTHONPYCACHEPREFIX=$work/cache
unset PYTHONPATH
# A system's own Rust is hidden.
for tool in cargo rustc; do ln -s "$(type -P false)" "env/bin/$tool"; done

lint=$TOOLS/lint/bin
"$lint/ruff" check --no-cache --config "$root/.ci/ruff.toml" "$root/python" "$root/examples/strategies"
# As a user's code sees the installed package, and whether the stubs describe the native module.
"$lint/mypy" --strict --python-executable env/bin/python "$root"/examples/strategies/*.py
PYTHONPATH=$(echo "$work"/env/lib/python*/site-packages) "$lint/python" -m mypy.stubtest \
  --allowlist "$root/python/tests/stubs.txt" quorate._native quorate.client._native
# Tests of real clusters mostly wait.
pytest --quiet -p no:cacheprovider --numprocesses 3 --basetemp "$work/tests" "$root/python/tests"
if [ -d old ]; then
  python "$root/.ci/old_tests.py" old/python/tests "$root/python/tests" >old-tests
  xargs -r -a old-tests pytest --quiet -p no:cacheprovider --numprocesses 3 --basetemp "$work/tests"
  for file in old/examples/strategies/*.py; do
    cmp -s "$file" "$root/${file#old/}" || quorate laws --python "$file"
  done
fi
# Whether Porcupine accepts what concurrent calls of `update` return.
./blackbox -quorate "$plain" -out "$dist/../blackbox" -races -python env/bin/python
