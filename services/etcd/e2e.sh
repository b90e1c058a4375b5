#!/bin/bash
# etcdctl and curl. Run by `.ci/run e2e`, against three nodes on the usual ports.
. .ci/lib.sh

for endpoint in 127.0.0.1:2379 127.0.0.1:2389 127.0.0.1:2399; do
  etcdctl --endpoints=$endpoint put "ci/$endpoint" "written through $endpoint"
  for reader in 127.0.0.1:2379 127.0.0.1:2389 127.0.0.1:2399; do
    test "$(etcdctl --endpoints=$reader get --print-value-only "ci/$endpoint")" = "written through $endpoint"
  done
done
export ETCDCTL_ENDPOINTS=127.0.0.1:2379,127.0.0.1:2389,127.0.0.1:2399
etcdctl endpoint health
etcdctl endpoint status --write-out=table
etcdctl endpoint hashkv

./meridian kv put hello world
test "$(./meridian kv get hello | tail -n 1)" = world
./meridian kv txn --if 'version(lock) = 0' --then 'put lock mine' --else 'get lock'
./meridian member list
./meridian status
./meridian status --output json | grep -q '"role" : "leader"'
./meridian up | grep "running already"

for node in 127.0.0.1:2379 127.0.0.1:2389 127.0.0.1:2399; do
  key=$(b64 "json/$node")
  post_v3 $node kv/put "{\"key\":\"$key\",\"value\":\"$(b64 red)\"}" | grep -q '"revision":"[0-9]*"'
  post_v3 $node kv/range "{\"key\":\"$key\"}" | grep -q "\"value\":\"$(b64 red)\""
  post_v3 $node kv/txn "{\"compare\":[{\"target\":\"VERSION\",\"key\":\"$key\",\"version\":\"1\"}],
    \"success\":[{\"request_put\":{\"key\":\"$key\",\"value\":\"$(b64 blue)\"}}]}" | grep -q '"succeeded":true'
  lease=$(post_v3 $node lease/grant '{"TTL":"60"}' | sed 's/.*"ID":"\([0-9]*\)".*/\1/')
  post_v3 $node lease/keepalive "{\"ID\":\"$lease\"}" | grep -q "{\"result\":.*\"TTL\":\"60\""
  post_v3 $node lease/revoke "{\"ID\":\"$lease\"}" >/dev/null
  { curl -sN -m 3 "http://$node/v3/watch" -X POST \
      -d "{\"create_request\":{\"key\":\"$key\",\"start_revision\":\"1\"}}" || test $? = 28; } >"$SCRATCH/watched.txt"
  grep -q "\"value\":\"$(b64 blue)\"" "$SCRATCH/watched.txt"
  curl -sSf -m 20 "http://$node/health" | grep -q '"health":"true"'
  curl -sSf -m 20 "http://$node/version" | grep -q '"etcdserver":"3.5'
  curl -sSf -m 20 "http://$node/metrics" > "$SCRATCH/metrics.txt"
  grep -q '^etcd_server_has_leader 1' "$SCRATCH/metrics.txt"
done
