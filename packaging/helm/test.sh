# shellcheck shell=bash
# Tests the chart under three kubelets. Sourced by .ci/kubernetes, which has set $packages.
step() { echo "-- $1 ($SECONDS s)"; }
follow_here() { "$PROJECT/.ci/guide" "$PROJECT/docs/guides/kubernetes.md" "$1" | bash -ex; }
upgrade() { helm upgrade meridian meridian-*.tgz --reuse-values "$@"; }
resize() { upgrade --set replicas="$1" --wait --timeout 10m; }

# The pod `client` has root's certificate, and connects through the service.
login=(--cacert /pki/nodes-authority.crt --cert /pki/client-root.crt --key /pki/client-root.key)
client() { kubectl exec --stdin client -- "$@"; }
sql() { kubectl exec "$1" -- env PGCONNECT_TIMEOUT=15 psql -At 'postgresql://meridian@127.0.0.1/shop?sslmode=require' -c "$2"; }
kafka() { client meridian kafka topic "$@" --bootstrap-server meridian:9092; }
# has_data POD: all that was written can be read.
has_data() {
  sql "$1" 'TABLE t' | grep -x kept && kafka consume orders </dev/null | wc -l | grep -x 100 && client meridian kv get hello </dev/null | grep world
}
has_members() {
  test "$(client meridian member list </dev/null | grep -c '^meridian-.* voter')" = "$1" &&
    client meridian kv get hello --endpoints "meridian-$(($1 - 1)).meridian-peers.default.svc:2379" "${login[@]}" </dev/null | grep world
}

step "the chart is installed, under the profile 'restricted'"
cp "$packages"/meridian-[0-9]*.tgz .
version=$(helm show chart meridian-*.tgz | sed -n 's/^version: //p')
import_image "$packages"/meridian-*-full-*.tar
import_image "$packages"/meridian-*-image-*.tar
kubectl label namespace default pod-security.kubernetes.io/enforce=restricted
follow_here 'Create the certificates'
kubectl create secret generic client --from-file=pki/certs/{client-root.crt,client-root.key,nodes-authority.crt}
kubectl apply --filename - <<END
apiVersion: v1
kind: Pod
metadata: {name: client}
spec:
  nodeName: n3
  enableServiceLinks: false
  securityContext: {runAsNonRoot: true, runAsUser: 10001, seccompProfile: {type: RuntimeDefault}}
  volumes: [{name: pki, secret: {secretName: client}}]
  containers:
    - name: client
      image: meridian:$version
      command: [sleep, "9999"]
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumeMounts: [{name: pki, mountPath: /pki}]
END
helm install meridian meridian-*.tgz --set image.tag="$version-full",config.kafka.startup=always,autoscale=true --wait --timeout 6m
test "$(kubectl get pods --selector app.kubernetes.io/name=meridian --output json | jq '[.items[].spec.nodeName] | unique | length')" = 3
client meridian context set k --endpoints meridian:2379 "${login[@]}"
client meridian context use k

step "a database, Kafka and the workers"
client meridian kv put hello world
client meridian sql create shop
sql meridian-0 "CREATE TABLE t AS SELECT 'kept' AS a"
client meridian kafka topic create orders --partitions 3
seq 100 | kafka produce orders
has_data meridian-0
client meridian query 'SELECT 6 * 7' | grep 42
refused 'more than half' client meridian sql set shop shared_buffers=2GB # The pod's limit is 3 GiB.

step "a rollout waits for the replicas"
client meridian status --wait 120
kubectl rollout restart statefulset meridian
kubectl rollout status statefulset meridian --timeout 8m
has_data meridian-0

step "it stops at a pod whose replica does not return"
upgrade --set image.tag="$version" # This image lacks PostgreSQL.
waits_for_postgres() { kubectl get events --field-selector involvedObject.name=meridian-2 | grep 'postgres  *degraded'; }
runs_plain_image() { kubectl get pod meridian-2 --output json | jq -e ".spec.containers[0].image == \"meridian:$version\""; }
eventually runs_plain_image
eventually kubectl exec meridian-2 -- grep 'postgres  *degraded' /tmp/status
refused 'timed out' kubectl wait --for condition=Ready pod/meridian-2 --timeout 20s
waits_for_postgres
eventually has_data meridian-0
upgrade --set image.tag="$version-full" --wait --timeout 8m

step "one machine can be drained, but not two"
machine_of() { kubectl get pod "$1" --output 'jsonpath={.spec.nodeName}'; }
drain() { kubectl drain "$1" --pod-selector app.kubernetes.io/name=meridian --delete-emptydir-data --timeout "$2"; }
first=$(machine_of meridian-1) second=$(machine_of meridian-2)
drain "$first" 120s
eventually has_data meridian-0
refused 'disruption budget' drain "$second" 6s
kubectl uncordon "$first" "$second"
kubectl wait --for condition=Ready pod/meridian-1 --timeout 5m
helm uninstall meridian --cascade foreground --wait
kubectl delete persistentvolumeclaim --all

step "a cluster on one machine grows and shrinks"
helm install meridian meridian-*.tgz --wait --timeout 6m \
  --set 'replicas=4,autoscale=true,sharedMachines=true,nodeSelector.kubernetes\.io/hostname=n1,resources.requests.cpu=100m'
client meridian kv put hello world
eventually has_members 4
follow_here 'Add nodes'
eventually has_members 5
refused 'pre-upgrade hooks failed' resize 6 # It has no certificate.
has_members 5
follow_here 'Remove nodes'
has_members 3
refused 'data-meridian-3 has the data of a removed member' resize 4
follow_here 'Delete the data of removed nodes'
resize 4
eventually has_members 4
kubectl delete statefulset meridian --cascade=foreground
kubectl delete pod client --grace-period 1
kubectl label namespace default pod-security.kubernetes.io/enforce-
