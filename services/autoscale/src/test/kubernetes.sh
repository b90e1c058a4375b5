# The Kubernetes driver, EndpointSlices, PromQL and the Helm chart. Sourced by `.ci/nightly kubernetes` in $SCRATCH, with an API server.
PATH=$project:$PATH
ip route add local 10.1.0.0/24 dev lo
for i in {0..4}; do echo "10.1.0.1$i meridian-$i.meridian-peers.default.svc"; done >hosts
echo "127.0.0.1 localhost $(hostname)" >>hosts
mount --bind hosts /etc/hosts # in the stage's own mount namespace
kube-controller-manager --kubeconfig=config --secure-port=0 --leader-elect=false --controllers='*,-nodelifecycle' >controllers.log 2>&1 &
helpers=($!)
kubectl proxy >/dev/null &
helpers+=($!)
prometheus --config.file=/dev/null --storage.tsdb.path=prometheus --web.listen-address=127.0.0.1:9090 2>prometheus.log &
helpers+=($!)
eventually curl -sf -o /dev/null http://127.0.0.1:8001/api
kubectl create --filename - <<<'{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "machine"}}'
python3 "$project/services/autoscale/src/test/kubelet.py" "$project/meridian" >kubelet.log 2>&1 &
helpers+=($!)

echo "-- the StatefulSet grows and shrinks"
kubectl label namespace default pod-security.kubernetes.io/enforce=restricted
"$project/packaging/helm/package" "$(meridian --version | grep -oE '[0-9]+\.[0-9]+\.[0-9]+[^ ]*' | head -n 1)" .
follow_here() { (cd "$project" && .ci/guide docs/guides/kubernetes.md "$1") | bash -ex; }
login=(--cacert pki/certs/nodes-authority.crt --cert pki/certs/client-root.crt --key pki/certs/client-root.key)
has_members() {
  test "$(meridian member list --endpoints meridian-0.meridian-peers.default.svc:2379 "${login[@]}" | grep -c '^meridian-.* voter')" = "$1" &&
    meridian kv get hello --endpoints "meridian-$(($1 - 1)).meridian-peers.default.svc:2379" "${login[@]}" | grep world
}
resize() { helm upgrade meridian meridian-*.tgz --reuse-values --set replicas="$1" --wait --timeout 10m; }
follow_here 'Create the certificates'
helm install meridian meridian-*.tgz --set replicas=4,autoscale=true --wait --timeout 5m
meridian kv put hello world --endpoints meridian-0.meridian-peers.default.svc:2379 "${login[@]}"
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
kubectl label namespace default pod-security.kubernetes.io/enforce-

echo "-- a deployment scales from zero, with the chart's role"
kubectl create token meridian >token
kubectl create deployment shop --image shop --replicas 0
kubectl expose deployment shop --port 80 --target-port 8080
meridian kv put gateway "
listeners: {web: {address: '127.0.0.1:8088'}}
kubernetes: $endpoint
services: {shop: {discover: {by: kubernetes, name: default/shop}}}
routes: [{service: shop}]"
scale() { meridian scale apply - <<<"{name: shop, min: 0, max: 9, window: 1s, idle-timeout: 3s, scale-down: {stabilization: 1s}, $1}"; }
shows() { meridian scale list | grep -E "$1"; }
scale 'kubernetes: {name: shop}, signals: {concurrency: {service: shop, target: 10}}'
for _ in 1 2; do
  eventually shows ' 0 +0 +steady'
  curl -sSf -m 40 http://127.0.0.1:8088/hosts | cmp - hosts
  eventually shows ' 1 +1 +steady'
done

echo "-- it follows a query, up to its quota"
scale 'kubernetes: {name: shop}, signals: {promql: {endpoint: prometheus, query: "vector(20) + 5", target: 10}}'
eventually shows ' 3 +3 +steady'
kubectl create quota pods --hard pods=4
kubectl wait quota/pods --for 'jsonpath={.status.used.pods}=3' --timeout 60s
scale 'kubernetes: {name: shop}, signals: {promql: {endpoint: prometheus, query: "60", target: 10}}'
eventually shows ' 6 +4 +quota-exceeded'
scale 'kubernetes: {resource: statefulsets, name: meridian}'
eventually shows 'driver-failed +status 403'

echo "-- any resource with a scale subresource"
kubectl apply --filename - <<'EOF'
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: pools.example.org}
spec:
  group: example.org
  scope: Namespaced
  names: {kind: Pool, plural: pools}
  versions:
    - name: v1
      served: true
      storage: true
      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
      subresources: {scale: {specReplicasPath: .spec.size, statusReplicasPath: .status.size}}
EOF
kubectl wait crd/pools.example.org --for condition=Established
kubectl create --filename - <<<'{"apiVersion": "example.org/v1", "kind": "Pool", "metadata": {"name": "shop"}, "spec": {"size": 1}}'
kubectl create role pools --verb get,patch --resource pools.example.org,pools.example.org/scale
kubectl create rolebinding pools --role pools --serviceaccount default:meridian
scale 'kubernetes: {api-version: example.org/v1, resource: pools, name: shop}'
meridian scale resize shop 7
kubectl wait pool/shop --for 'jsonpath={.spec.size}=7' --timeout 60s
meridian scale delete shop
kill "${helpers[@]}"
