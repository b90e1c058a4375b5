#!/bin/bash
# Users, roles and tokens with etcdctl and curl. Leaves access control off. Run by `.ci/run e2e`, against three nodes on the usual ports.
. .ci/lib.sh

n1=127.0.0.1:2379 n2=127.0.0.1:2389 n3=127.0.0.1:2399
etcdctl_as_root() { etcdctl --endpoints="$1" --user root:hunter2 "${@:2}"; }
etcdctl_as_anna() { etcdctl --endpoints="$1" --user anna:annas "${@:2}"; }
etcdctl_as_owner() { etcdctl --endpoints="$1" --user "root:$(./meridian access secret --endpoints "$1")" "${@:2}"; }
owners_secret=$(./meridian access secret --endpoints $n1)
refused "owner's secret" etcdctl --endpoints=$n1 user add root:hunter2
etcdctl_as_owner $n1 user add root:hunter2
etcdctl_as_owner $n2 auth enable
refused 'user name is empty' etcdctl --endpoints=$n3 put app/color red
refused 'invalid user ID or password' etcdctl --endpoints=$n3 --user root:wrong put app/color red
etcdctl_as_root $n3 put app/color red
etcdctl_as_root $n1 user add anna:annas
etcdctl_as_root $n2 role add reader
etcdctl_as_root $n3 role grant-permission reader --prefix=true read app/
etcdctl_as_root $n1 user grant-role anna reader
for node in $n1 $n2 $n3; do
  test "$(etcdctl_as_anna $node get --print-value-only app/color)" = red
  refused 'permission denied' etcdctl_as_anna $node put app/color blue
  refused 'permission denied' etcdctl_as_anna $node get other
  refused 'permission denied' etcdctl_as_anna $node user list
  etcdctl_as_root $node endpoint status
  refused '"code":3' sh -c "curl -s http://$node/v3/kv/range -X POST -d '{\"key\":\"YQ==\"}' && false"
  token=$(post_v3 $node auth/authenticate '{"name":"anna","password":"annas"}' | sed 's/.*"token":"\([^"]*\)".*/\1/')
  post_v3 $node kv/range "{\"key\":\"$(b64 app/color)\"}" -H "Authorization: $token" | grep -q "\"value\":\"$(b64 red)\""
done
etcdctl_as_root $n2 role revoke-permission reader --prefix=true app/
for node in $n1 $n2 $n3; do refused 'permission denied' etcdctl_as_anna $node get app/color; done
MERIDIAN_PASSWORD=hunter2 ./meridian user list --user root
MERIDIAN_PASSWORD=hunter2 ./meridian audit --refused --of anna --user root --output json | grep -q '"reason" : "etcdserver: permission denied"'
token=$(MERIDIAN_PASSWORD=annas ./meridian token create --user anna --name ci)
for node in $n1 $n2 $n3; do
  MERIDIAN_TOKEN=$token ./meridian member list --endpoints $node
  post_v3 $node lease/leases '{}' -H "Authorization: Bearer $token" >/dev/null
  MERIDIAN_TOKEN=$token refused 'permission denied' ./meridian kv get app/color --endpoints $node
done
id=$(MERIDIAN_PASSWORD=hunter2 ./meridian token list --of anna --user root | awk '$3 == "ci" {print $1}')
MERIDIAN_PASSWORD=annas ./meridian token revoke "$id" --user anna --endpoints $n2
for node in $n1 $n2 $n3; do
  MERIDIAN_TOKEN=$token refused 'invalid auth token' ./meridian member list --endpoints $node
done
if grep -l -e hunter2 -e "$owners_secret" -e annas -e "$token" "$MERIDIAN_DATA"/*/{audit*.jsonl,node.log}; then exit 1; fi
etcdctl_as_root $n1 auth disable
