#!/bin/bash
# Locks and elections shared with etcdctl. Run by `.ci/run e2e`, against three nodes on the usual ports.
. .ci/lib.sh

export ETCDCTL_ENDPOINTS=127.0.0.1:2379,127.0.0.1:2389,127.0.0.1:2399
etcdctl lock ci/lock -- echo "under the lock"
first=$(./meridian lock ci/lock -- sh -c 'echo $MERIDIAN_FENCE')
second=$(./meridian lock ci/lock -- sh -c 'echo $MERIDIAN_FENCE')
test "$first" -lt "$second"
code=0; ./meridian lock ci/lock -- sh -c 'exit 7' || code=$?
test $code = 7
# etcdctl holds the lock while our command waits on another node; then the other way round.
ETCDCTL_ENDPOINTS=127.0.0.1:2399 etcdctl lock ci/lock -- sh -c "echo held > $SCRATCH/held; sleep 3; rm $SCRATCH/held" &
timeout 60 sh -c "until [ -e $SCRATCH/held ]; do sleep 0.1; done"
./meridian lock ci/lock --endpoints 127.0.0.1:2389 -- test ! -e "$SCRATCH/held"
./meridian lock ci/lock -- sh -c "echo held > $SCRATCH/held; sleep 3; rm $SCRATCH/held" &
timeout 60 sh -c "until [ -e $SCRATCH/held ]; do sleep 0.1; done"
ETCDCTL_ENDPOINTS=127.0.0.1:2389 etcdctl lock ci/lock -- test ! -e "$SCRATCH/held"
wait
timeout 30 ./meridian elect --listen ci/chair > "$SCRATCH/leaders" & listener=$!
timeout -s INT 5 etcdctl elect ci/chair ada > /dev/null || true
timeout 8 ./meridian elect ci/chair bob > /dev/null || true
kill $listener; wait $listener || true
test "$(grep -v ci/chair "$SCRATCH/leaders" | uniq | tr '\n' ' ')" = "ada bob "
