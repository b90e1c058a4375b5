#!/bin/bash
# Compares the start of `meridian dev` with that of etcd, Redis, MinIO and Kafka started side by side: the time until a client
# of each protocol gets a response, and the resident memory then. Three alternating rounds.
#
#   testing/bench/startup.sh FOLDER     # an unpacked package; etcd, redis-server, minio and their clients and kcat on the path
set -euo pipefail
package=$(readlink -f "${1:?the folder of an unpacked package}")
scratch=$(mktemp -d)
servers=()
trap 'stop; rm -rf "$scratch"' EXIT
# Kafka's storage tool needs it, and the package does not.
./mvnw -q -N dependency:copy -Dartifact=net.sourceforge.argparse4j:argparse4j:0.7.0 -DoutputDirectory="$scratch"

stop() {
  [ ${#servers[@]} = 0 ] || kill "${servers[@]}"
  wait
  servers=()
}

await() {
  for _ in $(seq 1200); do
    "$@" >/dev/null 2>&1 && return
    sleep 0.05
  done
  echo "Timed out waiting for: $*" >&2
  exit 1
}

# Clients run only once their port is open, because they compete with the servers for the cores.
listens() { true <>"/dev/tcp/127.0.0.1/$1"; }

meridian() {
  "$package/bin/meridian" dev --only "$1" --port etcd=23790,redis=23791,s3=23792,kafka=23800 >"$data/log" 2>&1 &
  servers+=($!)
  await grep -q 'is ready' "$data/log"
}

peers() {
  etcd --data-dir "$data/etcd" --listen-client-urls http://127.0.0.1:23790 --advertise-client-urls http://127.0.0.1:23790 \
    --listen-peer-urls http://127.0.0.1:23793 >/dev/null 2>&1 &
  servers+=($!)
  redis-server --bind 127.0.0.1 --port 23791 --save '' >/dev/null &
  servers+=($!)
  minio server --address 127.0.0.1:23792 --console-address 127.0.0.1:23794 "$data/minio" >/dev/null 2>&1 &
  servers+=($!)
  [[ $1 == *kafka* ]] || return 0
  cat >"$data/kafka.properties" <<-END
	process.roles=broker,controller
	node.id=1
	controller.quorum.voters=1@127.0.0.1:23801
	controller.listener.names=CONTROLLER
	listeners=PLAINTEXT://127.0.0.1:23800,CONTROLLER://127.0.0.1:23801
	log.dirs=$data/kafka
	END
  # The same Kafka and JVM, with the steps and the heap of Kafka's own scripts.
  local java=("$package/runtime/bin/java" -Xms1g -Xmx1g -cp "$package/lib/*:$scratch/*")
  { "${java[@]}" kafka.tools.StorageTool format -t MkU3OEVBNTcwNTJENDM2Qg -c "$data/kafka.properties" &&
    exec "${java[@]}" kafka.Kafka "$data/kafka.properties"; } >"$data/log" 2>&1 &
  servers+=($!)
}

measure() {
  data=$(mktemp -d -p "$scratch")
  local start=${EPOCHREALTIME/./} pids
  "$1" "$2"
  await listens 23790
  await etcdctl --endpoints 127.0.0.1:23790 put key value
  await redis-cli -e -p 23791 set key value
  await curl -f http://127.0.0.1:23792/minio/health/ready
  if [[ $2 == *kafka* ]]; then
    await listens 23800
    await kcat -b 127.0.0.1:23800 -L
  fi
  local elapsed=$(((${EPOCHREALTIME/./} - start) / 1000))
  pids=${servers[*]}
  printf '%-9s %-20s %6d ms %5d MiB\n' "$1" "$2" $elapsed "$(ps -o rss= -p "$pids" --ppid "$pids" | awk '{ kib += $1 } END { print int(kib / 1024) }')"
  stop
}

for protocols in etcd,redis,s3 etcd,redis,s3,kafka; do
  for _ in 1 2 3; do
    measure meridian $protocols
    measure peers $protocols
  done
done
