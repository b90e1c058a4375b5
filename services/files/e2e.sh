#!/bin/bash
# aws, rclone, s3cmd and boto3, directly and through the gateway. Run by `.ci/run e2e`, against three nodes on the usual ports.
. .ci/lib.sh

./meridian files mb s3://docs
./meridian files cp README.md s3://docs/
curl -sSf -m 60 "$(./meridian files share s3://docs/README.md)" | cmp - README.md
services/files/src/test/s3-clients.sh http://127.0.0.1:9010 "$SCRATCH/s3"
cat > "$SCRATCH/s3-edge.yaml" <<'EOF'
listeners: {s3: {address: "127.0.0.1:7081"}}
services: {files: {endpoints: ["127.0.0.1:9000", "127.0.0.1:9010", "127.0.0.1:9020"]}}
routes: [{service: files}]
admin: "127.0.0.1:7902"
EOF
timeout 300 ./meridian edge run --config "$SCRATCH/s3-edge.yaml" >"$SCRATCH/s3-edge.log" 2>&1 & gateway=$!
timeout 60 sh -c 'until curl -s -m 2 http://127.0.0.1:7081/ | grep -q AccessDenied; do sleep 0.2; done'
services/files/src/test/s3-clients.sh http://127.0.0.1:7081 "$SCRATCH/s3-gateway"
kill $gateway; wait $gateway || true
