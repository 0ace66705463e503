# Sourced by the checks. Installs missing tools: Debian packages system-wide, the rest in $TOOLS.

TOOLS=$(realpath -m "${TOOLS:-target/deploy-tools}")
QUORATE=$(realpath -m "${QUORATE:-target/release/quorate}")
export TOOLS QUORATE PYTHONDONTWRITEBYTECODE=1 no_proxy=${no_proxy:+$no_proxy,}127.0.0.1,localhost
mkdir -p "$TOOLS"

need_quorate() {
  [ -x "$QUORATE" ] || { echo "$QUORATE is missing; run cargo build --release" >&2; exit 2; }
}

need_last_release() {
  [ -n "${LAST_RELEASE:-}" ] || .ci/upgrade.sh build
  local built=${CARGO_TARGET_DIR:-target}/stores/last-release/quorate
  LAST_RELEASE=$(realpath "${LAST_RELEASE:-$built}")
  export LAST_RELEASE
}

# need_debian PROGRAM [PACKAGE]
need_debian() {
  command -v "$1" >/dev/null && return
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${2:-$1}" >/dev/null
}

# need_conda ENVIRONMENT PACKAGE...
need_conda() {
  [ -d "$TOOLS/$1/bin" ] || micromamba create -q -y -p "$TOOLS/$1" -c conda-forge "${@:2}"
  PATH=$TOOLS/$1/bin:$PATH
}

# need_python REQUIREMENT...
need_python() {
  [ -d "$TOOLS/python" ] || python3 -m venv "$TOOLS/python"
  PATH=$TOOLS/python/bin:$PATH
  pip install -q --no-compile --disable-pip-version-check "$@"
}

need_kubernetes() {
  need_debian ip iproute2
  need_debian openssl
  need_conda kubernetes kubernetes-server=1.34 kubernetes-client=1.34 kubernetes-helm etcd
}

# unpack_debian FOLDER PACKAGE...: for packages whose installation would start a server.
unpack_debian() {
  for package in "${@:2}"; do
    (cd "$TOOLS" && apt-get download -qq "$package" && dpkg -x "$package"_*.deb "$1")
  done
}

need_kubelet() {
  need_kubernetes
  need_conda kubelet kubernetes-node=1.34
  export CNI_PLUGINS=$TOOLS/containerd/usr/lib/cni
  PATH=$TOOLS/containerd/usr/bin:$TOOLS/containerd/usr/sbin:$PATH
  [ -d "$CNI_PLUGINS" ] && return
  apt-get update -qq
  unpack_debian containerd containerd runc containernetworking-plugins
}

# Debian 13 has split off promtool.
need_prometheus() {
  PATH=$TOOLS/prometheus/usr/bin:$PATH
  [ -x "$TOOLS/prometheus/usr/bin/promtool" ] && return
  apt-get update -qq
  unpack_debian prometheus $(apt-cache pkgnames prom | grep -xE 'prometheus|promtool')
}
