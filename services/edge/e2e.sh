#!/bin/bash
# curl through a standalone gateway. Run by `.ci/run e2e`.
. .ci/lib.sh

(. .mvn/jdk.sh && find_jdk && mkdir "$SCRATCH/site" && echo "from the origin" > "$SCRATCH/site/index.html" &&
  exec timeout 60 "$JAVA_HOME/bin/jwebserver" -b 127.0.0.1 -p 7000 -d "$SCRATCH/site" >/dev/null) & origin=$!
cat > "$SCRATCH/edge.yaml" <<'EOF'
listeners: {web: {address: "127.0.0.1:7080"}}
services: {site: {endpoints: ["127.0.0.1:7000"]}}
routes: [{service: site}]
admin: "127.0.0.1:7901"
EOF
./meridian edge check "$SCRATCH/edge.yaml"
timeout 60 ./meridian edge run --config "$SCRATCH/edge.yaml" & gateway=$!
comes() { timeout 30 sh -c "until curl -s -m 2 ${2-} http://127.0.0.1:7080/ | grep -q '$1'; do sleep 0.1; done"; }
comes "from the origin"
comes "from the origin" --http2-prior-knowledge
timeout 20 ./meridian edge top --admin 127.0.0.1:7901 --every 1 --count 1 | grep healthy
sed -i 's/^routes: .*/routes: [{answer: {text: from the gateway}}]/' "$SCRATCH/edge.yaml"
comes "from the gateway"
kill $gateway $origin
code=0; wait $gateway || code=$?
test $code = 143 # the JVM's exit code after SIGTERM
wait $origin || true
