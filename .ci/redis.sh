#!/usr/bin/env bash
# Tests the Redis port with real clients, against Valkey, and under crashes, all on loopback.
# Usage: [QUORATE=program] [SEED=1] [COMMANDS=3000] .ci/redis.sh [part of a test's name]...
# Needs micromamba, python3, and Node.js 20 with npm. The rest is installed once, under target/.
set -euo pipefail
cd "$(dirname "$0")/.."
. .ci/servers.sh

with_npm() { npm install --loglevel=error --no-audit --no-fund --ignore-scripts --prefix "$@"; }

once redis-py with_pip redis==8.2.1
once ioredis with_npm ioredis@6.2.0

export NODE_PATH=$TOOLS/ioredis/node_modules
exec "$TOOLS/redis-py/bin/python" -B -m unittest discover --verbose -s tests/redis "${@/#/-k}"
