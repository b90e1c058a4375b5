# shellcheck shell=bash
# Sourced by the scripts in .ci/stages and by each e2e.sh. They run in the project's folder, and keep their files in $SCRATCH.
set -euo pipefail
trap 'echo "Failed at ${BASH_SOURCE[0]}:$LINENO: $BASH_COMMAND" >&2' ERR

export ETCDCTL_API=3
export PATH=$PWD/target/tools/usr/sbin:$PWD/target/tools/usr/bin:$PATH # see stages/tools
as_root=
[ "$(id -u)" = 0 ] || as_root=sudo

# isolate: restarts the stage in its own network and PID namespaces. The usual ports are free there, and all its processes
# end with it.
isolate() {
  [ $$ = 1 ] || exec unshare ${as_root:+--map-root-user} --net --pid --mount-proc --kill-child "$0"
  ip link set lo up
}

# from_conda_forge PACKAGES [FOLDER]: installs a program that Debian lacks, with micromamba, and puts it on the path.
from_conda_forge() {
  local folder=$PWD/target/conda/${2:-${1%%=*}}
  [ -d "$folder/bin" ] || micromamba create -q -y -p "$folder" -c conda-forge $1
  PATH=$PATH:$folder/bin
}

# install_databases: PostgreSQL, PgBouncer and MariaDB from Debian. MariaDB is only unpacked, or it would start as a service.
install_databases() {
  local folder=$PWD/target/mariadb
  if [ ! -d "$folder" ]; then
    $as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq postgresql liburing2 libaio1 libnuma1 >/dev/null
    (cd "$SCRATCH" && apt-get download -qq mariadb-server{,-core} mariadb-client-core && for each in mariadb*.deb; do dpkg -x "$each" "$folder"; done)
  fi
  command -v /usr/sbin/pgbouncer >/dev/null || $as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq pgbouncer >/dev/null
  PATH=$PATH:$folder/usr/sbin:$folder/usr/bin
}

install_java_17() {
  JAVA_17_HOME=/usr/lib/jvm/java-17-openjdk-$(dpkg --print-architecture)
  export JAVA_17_HOME
  [ -x "$JAVA_17_HOME/bin/java" ] || $as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq openjdk-17-jre-headless >/dev/null
}

# install_flink: Apache's distribution of Flink and Java 17, for services/flow/src/test/stock-flink.
install_flink() {
  local folder=$PWD/target/conda/flink
  install_java_17
  export FLINK_HOME=$folder/pyflink FLINK_JAVA=$JAVA_17_HOME/bin/java
  [ -d "$FLINK_HOME" ] || micromamba create -q -y --no-deps -p "$folder" -c conda-forge apache-flink-libraries=2.2.0
}

# fetch_keycloak FOLDER: downloads keycloak-quarkus-dist.tar.gz.
fetch_keycloak() {
  ./mvnw -q -B -N dependency:copy -Dartifact=org.keycloak:keycloak-quarkus-dist:26.7.3:tar.gz -Dmdep.stripVersion -DoutputDirectory="$1"
}

# maven_with_packages FOLDER GOAL…: builds a project that depends on the Maven repository in $packages. What Maven has cached
# from earlier packages has the same version, so it is deleted.
maven_with_packages() {
  rm -rf target/example-repository/io/meridian
  ./mvnw -q -B -f "$1" -Dmeridian.repository="file://$packages/maven" -Dmaven.repo.local="$PWD/target/example-repository" "${@:2}"
}

# install_shop: what examples/shop needs. Nothing is left to do after `isolate`, which has no network.
install_shop() {
  [ $$ != 1 ] || return 0
  install_databases
  (cd examples/shop && npm ci --loglevel=error)
  ./meridian build --workers
}

# build_packages: creates the packages in $packages, unless another stage has created them from the same sources.
build_packages() {
  packages=$PWD/target/nightly-packages
  ./meridian --version # builds what has changed
  [[ -s $packages/SHA256SUMS && -z $(find target/builds/current/stamp packaging ops client junit -name target -prune -o \
    -type f -newer "$packages/SHA256SUMS" -print -quit) ]] || ./meridian package --workers --postgres "$packages"
}

# refused PATTERN COMMAND…: the command must fail, and print the pattern.
refused() {
  if "${@:2}" >"$SCRATCH/refused.txt" 2>&1; then echo "Expected a failure: ${*:2}"; exit 1; fi
  grep "$1" "$SCRATCH/refused.txt"
}

# eventually COMMAND…: polls with the command until it succeeds, for about a minute.
eventually() {
  for _ in {1..240}; do "$@" && return || sleep 0.25; done
  "$@"
}

b64() { printf %s "$1" | base64 -w0; }

# post_v3 HOST:PORT PATH JSON [CURL OPTION…]: a request to etcd's JSON API.
post_v3() { curl -sSf -m 20 "http://$1/v3/$2" -X POST -d "$3" "${@:4}"; }

# follow FILE [SECTIONS]: runs the commands of a guide, and prints their output only if one fails.
follow() {
  echo "-- $1 ($SECONDS s)"
  .ci/guide "$1" "${2-}" | sed "s|/tmp/|$SCRATCH/|g" >"$SCRATCH/guide.sh"
  timeout 600 bash -ex "$SCRATCH/guide.sh" </dev/null >"$SCRATCH/guide.log" 2>&1 || { tail -n 20 "$SCRATCH/guide.log"; exit 1; }
}

# Puts the sources of the commit that upgrades start from into $SCRATCH/old.
unpack_old_version() {
  local old levels=core/store/src/main/java/meridian/store/log/FeatureLevel.java
  old=$(<packaging/upgrade-from)
  git cat-file -e "$old" 2>/dev/null || { echo "This clone lacks the commit $old: run git fetch --unshallow." >&2; exit 1; }
  mkdir "$SCRATCH/old"
  git archive "$old" | tar -x -C "$SCRATCH/old"
  # If no feature level was added since, the old version gives up its newest, so that there is an upgrade to finish.
  sed -i "/$(grep -o 'NEWEST = .*;' $levels)/s/;/ - 1;/" "$SCRATCH/old/$levels"
  # Its AOT training runs would take as long as the test.
  sed -i '/^ *train$/d; /^train_in_background$/d; /bin\/meridian" aot-train /d' "$SCRATCH"/old/{meridian,packaging/package}
}
