#!/bin/bash
# redis-cli. Run by `.ci/run e2e`, against three nodes on the usual ports.
. .ci/lib.sh

redis-cli -p 6379 set greeting hello
for port in 6379 6389 6399; do test "$(redis-cli -p $port get greeting)" = hello; done
./meridian status | grep "cache *ready.*primary"
