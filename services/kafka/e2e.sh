#!/bin/bash
# kcat and kafka-python. Run by `.ci/run e2e`, against three nodes on the usual ports.
. .ci/lib.sh

# The first use, with the client's default timeouts.
/usr/bin/python3 -c 'import kafka; kafka.KafkaAdminClient(bootstrap_servers="127.0.0.1:9092").create_topics([kafka.admin.NewTopic("first", 1, 3)])'

./meridian kafka topic create orders --partitions 6
seq 1 1000 | ./meridian kafka topic produce orders
test "$(kcat -b 127.0.0.1:9112 -C -t orders -e -q | sort -n | uniq | wc -l)" = 1000
echo "1001" | kcat -b 127.0.0.1:9102 -P -t orders
test "$(./meridian kafka topic consume orders --group ci | wc -l)" = 1001
./meridian kafka group describe ci
./meridian status | grep "kafka *ready"
