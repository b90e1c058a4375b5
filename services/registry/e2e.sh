#!/bin/bash
# dig and `meridian service run`. Run by `.ci/run e2e`, against three nodes on the usual ports.
. .ci/lib.sh

dig @127.0.0.1 -p 8600 kafka.service.consul | grep NXDOMAIN
./meridian service run web --port 8088 -- python3 -m http.server 8088 --bind 127.0.0.1 &
eventually sh -c "dig @127.0.0.1 -p 8600 +tcp +short web.service.consul SRV | grep ' 8088 '"
kill $!
wait $! || true
dig @127.0.0.1 -p 8600 web.service.consul | grep NXDOMAIN
refused 'connect' curl -sS http://127.0.0.1:8088/
