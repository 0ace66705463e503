# Sourced from the repository root. Installs etcd, Redis and Valkey once, under target/, and puts
# them on the PATH. Needs micromamba.

QUORATE=$(realpath "${QUORATE:-target/release/quorate}")
TOOLS=$(realpath -m "${CARGO_TARGET_DIR:-target}/stores")

# once FOLDER INSTALLER PACKAGE...: installs again if it was interrupted, or the packages changed.
once() {
  local folder=$TOOLS/$1
  if [ "$(cat "$folder/installed" 2>/dev/null)" != "$*" ]; then
    rm -rf "$folder"
    "$2" "$folder" "${@:3}"
    echo "$*" >"$folder/installed"
  fi
}

with_conda() { micromamba create --yes --quiet --override-channels -c conda-forge -p "$@"; }

with_pip() {
  python3 -m venv "$1"
  "$1/bin/pip" install --quiet --disable-pip-version-check --no-compile "${@:2}"
}

once servers with_conda etcd 'redis-server>=7.2'
# Separately, because Valkey also installs a `redis-server`. DELIFEQ needs version 9.
once valkey with_conda 'valkey-server=9'
export QUORATE PATH=$TOOLS/servers/bin:$TOOLS/valkey/bin:$PATH
