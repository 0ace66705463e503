#!/usr/bin/env bash
# Tests the Redis port with real clients, against Valkey, and under crashes, all on loopback.
# Usage: [QUORATE=program] [SEED=1] [COMMANDS=12000] .ci/redis.sh [part of a test's name]...
# Needs micromamba, python3, Node.js 20 with npm, Go, and Java 17 with Maven. The rest is installed
# once, under target/.
set -euo pipefail
cd "$(dirname "$0")/.."
. .ci/servers.sh

with_npm() { npm install --loglevel=error --no-audit --no-fund --ignore-scripts --prefix "$@"; }

with_maven() {
  MAVEN_OPTS=-XX:TieredStopAtLevel=1 mvn --quiet --batch-mode -f tests/redis/jedis/pom.xml \
    -Djars="$1" -Djedis="$2" dependency:copy-dependencies
}

with_go() {
  mkdir -p "$1"
  (cd "$1" && go mod init quickstart && go get "$2") 2>"$1/log" || { cat "$1/log"; return 1; }
}

once redis-py with_pip redis==8.2.1 django==5.2.20 django-redis==7.0.0 limits==5.8.0
once ioredis with_npm ioredis@6.2.0 redis@5 connect-redis@9 express@5.3.0 express-session@1.19.0 \
  rate-limiter-flexible@11.7.1
once jedis with_maven 8.0.2
once go-redis with_go github.com/redis/go-redis/v9@v9.24.0
cp tests/redis/go_redis.go "$TOOLS/go-redis/"
(cd "$TOOLS/go-redis" && go build -mod=mod -o quickstart .)

export TOOLS NODE_PATH=$TOOLS/ioredis/node_modules
exec "$TOOLS/redis-py/bin/python" -B -m unittest discover --verbose -s tests/redis "${@/#/-k}"
