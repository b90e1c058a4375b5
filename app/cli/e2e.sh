#!/bin/bash
# `meridian dev` and `meridian env`. Run by `.ci/run e2e`, while three nodes have the usual ports.
. .ci/lib.sh

(eval "$(./meridian env)"; etcdctl put env/test yes; test "$(redis-cli -u "$REDIS_URL" ping)" = PONG)

mkdir "$SCRATCH/tmp"
export MERIDIAN_JAVA_OPTIONS=-Djava.io.tmpdir=$SCRATCH/tmp
processes() { grep -las -- "-Djava.io.tmpdir=$SCRATCH/[t]mp" /proc/[0-9]*/cmdline || true; }

# Two side by side: one until it is interrupted, and one for a command.
set -m # or the job would ignore SIGINT
./meridian dev --only redis,kafka --output shell >"$SCRATCH/variables" & first=$!
set +m
code=0
./meridian dev --key color=blue --topic orders:3 --bucket photos --access-key minioadmin:minioadmin -- bash -ec '
  test "$(etcdctl get color --print-value-only)" = blue
  test "$(redis-cli -u "$REDIS_URL" incr n)" = 1
  kcat -b "$KAFKA_BOOTSTRAP_SERVERS" -L | grep "\"orders\" with 3 partitions"
  echo hello | kcat -b "$KAFKA_BOOTSTRAP_SERVERS" -P -t created-on-use
  AWS_ACCESS_KEY_ID=minioadmin AWS_SECRET_ACCESS_KEY=minioadmin aws --endpoint-url "$AWS_ENDPOINT_URL" s3 ls | grep photos
  test "$(./meridian cache get n)" = 1
  ./meridian service register web --address 127.0.0.1 --port 8088
  dig @127.0.0.1 -p "${MERIDIAN_DNS_ADDRESS#*:}" +short web.service.consul SRV | grep " 8088 "
  curl -sSf "$CONSUL_HTTP_ADDR/v1/catalog/services" | grep web
  curl -sSf "$MERIDIAN_ADMIN_URL/ready"
  exit 7' || code=$?
test $code = 7

timeout 120 sh -c "until grep -q MERIDIAN_DATA $SCRATCH/variables; do sleep 0.1; done"
(. "$SCRATCH/variables"; test "$(redis-cli -u "$REDIS_URL" incr n)" = 1; test -z "${AWS_ENDPOINT_URL-}")
test -n "$(processes)"
kill -INT -- -$first
wait $first || test $? = 130
test -z "$(processes)$(ls -A "$SCRATCH/tmp")"

# The nodes of `up` get the JVM options too.
MERIDIAN_DATA=$SCRATCH/up ./meridian up --nodes 1 --base-port 22379
nodes=$(processes)
MERIDIAN_DATA=$SCRATCH/up ./meridian down
test -n "$nodes"

# The same options again change nothing in kept data, also with access control on.
kept=(./meridian dev --port 0 --data "$SCRATCH/kept" --key color=blue --topic orders --bucket photos)
"${kept[@]}" -- sh -ec '
  export MERIDIAN_PASSWORD=secret MERIDIAN_NEW_PASSWORD=secret
  etcdctl put color red
  ./meridian user add root
  ./meridian user grant root root
  ./meridian access on'
"${kept[@]}" --bucket later -- sh -ec '
  eval "$(MERIDIAN_PASSWORD=secret ./meridian env --user root)"
  test "$(etcdctl get color --print-value-only)" = red
  aws --endpoint-url "$AWS_ENDPOINT_URL" s3 ls | grep later'
test "$(stat -c %a "$SCRATCH/kept/dev.yaml")" = 600

# After Ctrl-C the node serves the command's cleanup.
set -m
./meridian dev --only redis -- bash -c 'trap "sleep 1; redis-cli -u $REDIS_URL ping" INT; echo running; sleep 60' >"$SCRATCH/out" & last=$!
set +m
timeout 120 sh -c "until grep -q running $SCRATCH/out; do sleep 0.1; done"
kill -INT -- -$last
wait $last || test $? = 130
grep -q PONG "$SCRATCH/out"

refused 'is in use' ./meridian dev --port redis=6379
