#!/bin/bash
# redis-cli and redis-py. Run by `.ci/run e2e`, against three nodes on the usual ports.
. .ci/lib.sh

redis-cli -p 6379 set greeting hello
for port in 6379 6389 6399; do test "$(redis-cli -p $port get greeting)" = hello; done
/usr/bin/python3 - <<'EOF'
import redis, redis.sentinel
assert redis.Redis().client_info()["db"] == 0
assert redis.sentinel.Sentinel([("127.0.0.1", 6389)]).master_for("mymaster").get("greeting") == b"hello"
EOF
./meridian status | grep "cache *ready.*primary"
