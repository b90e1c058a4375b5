#!/bin/bash
# kcat. Run by `.ci/run e2e`, against three nodes on the usual ports.
. .ci/lib.sh

./meridian kafka topic create orders --partitions 6
seq 1 1000 | ./meridian kafka topic produce orders
test "$(kcat -b 127.0.0.1:9112 -C -t orders -e -q | sort -n | uniq | wc -l)" = 1000
echo "1001" | kcat -b 127.0.0.1:9102 -P -t orders
test "$(./meridian kafka topic consume orders --group ci | wc -l)" = 1001
./meridian kafka group describe ci
./meridian status | grep "kafka *ready"
