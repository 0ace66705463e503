#!/usr/bin/env bash
# Fetches Cassandra's jars with Maven. The folder can then serve as CASSANDRA_HOME.
# Usage: fetch-cassandra.sh FOLDER [VERSION]
set -euo pipefail
folder=${1:?usage: fetch-cassandra.sh FOLDER [VERSION]} version=${2:-5.0.9}
command -v mvn >/dev/null || { echo "mvn is not on the PATH: install Maven" >&2; exit 2; }
mkdir -p "$folder"
cd "$folder"
if [ -e "lib/cassandra-all-$version.jar" ]; then
  exit
elif [ -e lib ]; then
  echo "$folder/lib holds something else than Cassandra $version; choose another folder" >&2
  exit 2
fi

# An interrupted download leaves no lib/.
partial=$PWD/partial-$version artifact=org.apache.cassandra:cassandra-all:$version
export MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}"
fetch() { mvn --quiet --batch-mode "-DoutputDirectory=$partial" "$@"; }
fetch dependency:copy "-Dartifact=$artifact"
# As the root of the build, Cassandra's own POM pins the versions of indirect dependencies.
fetch dependency:copy "-Dartifact=$artifact:pom"
fetch --file "$partial/cassandra-all-$version.pom" dependency:copy-dependencies -DincludeScope=runtime
mv "$partial" lib
