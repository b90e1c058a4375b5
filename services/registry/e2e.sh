#!/bin/bash
# dig, `meridian service run`, and Consul's clients: its CLI, npm's consul, Prometheus, and Spring Cloud Consul. The stage `e2e` installs
# them, and runs this against three nodes on the usual ports.
. .ci/lib.sh

dig @127.0.0.1 -p 8600 kafka.service.consul | grep NXDOMAIN
./meridian service run web --port 8088 -- python3 -m http.server 8088 --bind 127.0.0.1 &
eventually sh -c "dig @127.0.0.1 -p 8600 +tcp +short web.service.consul SRV | grep ' 8088 '"
kill $!
wait $! || true
dig @127.0.0.1 -p 8600 web.service.consul | grep NXDOMAIN
refused 'connect' curl -sS http://127.0.0.1:8088/

echo "-- the consul CLI ($SECONDS s)"
consul catalog nodes | grep n1
consul members -wan | grep 'n3.*alive'
trap 'kill $(jobs -p) 2>/dev/null' EXIT
consul watch -type=service -service=web "cat >>$SCRATCH/watched" &
consul services register -name=web -port=8080 -tag=blue -meta=version=2
consul catalog services -tags | grep 'web *blue'
eventually grep '"Port": *8080' "$SCRATCH/watched"
consul operator raft list-peers | grep leader
consul info | grep 'server = true'
consul event -name=deploy old
consul watch -type=event -name=deploy "cat >>$SCRATCH/events" &
eventually grep "$(printf old | base64)" "$SCRATCH/events"
consul event -name=deploy new
eventually grep "$(printf new | base64)" "$SCRATCH/events"
test "$(grep -c "$(printf old | base64)" "$SCRATCH/events")" = 1
consul kv put app/colour blue
consul kv export app/ >"$SCRATCH/keys.json"
consul kv delete -recurse app/
consul kv import "@$SCRATCH/keys.json"
test "$(consul kv get app/colour)" = blue
seq 3 | xargs -P3 -I{} consul lock -child-exit-code job "mkdir $SCRATCH/held && sleep 0.3 && rmdir $SCRATCH/held"
consul lock -n=2 -child-exit-code semaphore true

echo "-- Prometheus ($SECONDS s)"
echo "scrape_configs: [{job_name: all, consul_sd_configs: [{server: '127.0.0.1:8500'}]}]" >"$SCRATCH/prometheus.yaml"
target/conda/prometheus/bin/prometheus --config.file "$SCRATCH/prometheus.yaml" --storage.tsdb.path "$SCRATCH/tsdb" 2>"$SCRATCH/prometheus.log" &
eventually sh -c "curl -s 127.0.0.1:9090/api/v1/targets | grep -o 'service_metadata_version\":\"2'"
test -z "$(grep level=error "$SCRATCH/prometheus.log")"
consul services deregister -id=web

echo "-- npm's consul ($SECONDS s)"
timeout 60 node "$SCRATCH/node/index.js"

echo "-- Spring Cloud Consul ($SECONDS s)"
consul kv put config/shop/greeting hello
. .mvn/jdk.sh
find_jdk
"$JAVA_HOME/bin/java" -jar "$SCRATCH"/spring/target/shop.jar >"$SCRATCH/spring.log" 2>&1 &
eventually sh -c "curl -s 127.0.0.1:8080/ | grep 'hello from 1 instance'"
consul kv put config/shop/greeting servus
eventually sh -c "curl -s 127.0.0.1:8080/ | grep servus"
kill $!
wait $! || true
refused 'has no instances' ./meridian service show shop
