# The Kubernetes driver, EndpointSlices, PromQL and our manifests. Sourced by `.ci/nightly kubernetes` in $SCRATCH, with an API server.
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
meridian cert init --data new --nodes "$(echo meridian-{0..4} | tr ' ' ,)" --hosts "$(echo meridian-{0..4}.meridian-peers.default.svc | tr ' ' ,)"
(cd new/certs && kubectl create secret generic meridian-certificates $(ls ./*-authority.crt meridian-?.* | sed 's/^/--from-file=/'))
cp -r "$project/packaging/kubernetes" manifests
echo 'components: [autoscale]' >>manifests/kustomization.yaml
kubectl label namespace default pod-security.kubernetes.io/enforce=restricted
kubectl apply --validate=strict --kustomize manifests
kubectl rollout status statefulset meridian --timeout 3m
login=(--cacert new/certs/nodes-authority.crt --cert new/certs/client-root.crt --key new/certs/client-root.key)
first=(--endpoints meridian-0.meridian-peers.default.svc:2379 "${login[@]}")
meridian kv put hello world "${first[@]}"
for size in 5 3 4; do
  timeout 600 manifests/resize $size "${first[@]}"
  test "$(meridian member list "${first[@]}" | grep -c '^meridian-.* voter')" = $size
  meridian kv get hello --endpoints "meridian-$((size - 1)).meridian-peers.default.svc:2379" "${login[@]}" | grep world
done
kubectl delete statefulset meridian --cascade=foreground
kubectl label namespace default pod-security.kubernetes.io/enforce-

echo "-- a deployment scales from zero, with the manifests' role"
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
