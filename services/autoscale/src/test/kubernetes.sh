# shellcheck shell=bash
# The Kubernetes driver, EndpointSlices and PromQL. Sourced by .ci/kubernetes, after it has installed the chart with its role.
prometheus --config.file=/dev/null --storage.tsdb.path=prometheus --web.listen-address=127.0.0.1:9090 2>prometheus.log &

echo "-- a deployment scales from zero, with the chart's role"
kubectl create token meridian >token
kubectl create deployment shop --image busybox:1 --replicas 0 -- /bin/busybox httpd -f -p 8080 -h /etc
kubectl patch deployment shop --patch '{"spec": {"template": {"spec": {"terminationGracePeriodSeconds": 1,
  "containers": [{"name": "busybox", "readinessProbe": {"tcpSocket": {"port": 8080}, "periodSeconds": 1}}]}}}}'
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
  curl -sSf -m 40 http://127.0.0.1:8088/hostname | grep ^shop-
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
