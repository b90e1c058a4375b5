# shellcheck shell=bash
# A real Kubernetes: the control plane runs in the calling script's namespaces, and n1 to n3 are its nodes. It follows lib.sh, and needs
# Debian's containerd, runc, containernetworking-plugins and busybox-static, the programs of Kubernetes and CoreDNS on the path, and an
# etcd on 127.0.0.1:2379.

# start_api_server: its process id is then in $api_server.
start_api_server() {
  kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address=10.0.0.9 --service-cluster-ip-range=10.96.0.0/24 \
    --tls-cert-file=share/kube.crt --tls-private-key-file=kube.key --token-auth-file=tokens --authorization-mode=RBAC \
    --service-account-issuer=https://kube.test --service-account-key-file=share/kube.crt --service-account-signing-key-file=kube.key \
    --kubelet-preferred-address-types=InternalIP >api-server.log 2>&1 &
  api_server=$!
  timeout 120 sh -c 'until kubectl get --raw /readyz >/dev/null 2>&1; do sleep 0.5; done' || { tail -n 20 api-server.log; return 1; }
}

start_control_plane() {
  export KUBECONFIG=$MACHINES/share/kubeconfig
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=kube -addext subjectAltName=IP:10.0.0.9,IP:127.0.0.1,IP:10.96.0.1 \
    -keyout kube.key -out share/kube.crt 2>/dev/null
  echo secret,admin,admin,system:masters >tokens
  kubectl config set-cluster test --server=https://10.0.0.9:6443 --certificate-authority=share/kube.crt --embed-certs
  kubectl config set-credentials test --token=secret
  kubectl config set-context test --cluster=test --user=test
  kubectl config use-context test
  start_api_server
  kube-controller-manager --kubeconfig="$KUBECONFIG" --secure-port=0 --leader-elect=false --root-ca-file=share/kube.crt \
    --service-account-private-key-file=kube.key >controllers.log 2>&1 &
  kube-scheduler --kubeconfig="$KUBECONFIG" --secure-port=0 --leader-elect=false >scheduler.log 2>&1 &
  # The time to live is that of kubeadm.
  printf '.:53 {\nkubernetes cluster.local {\nkubeconfig %s test\nttl 30\n}\ncache 30\n}\n' "$KUBECONFIG" >Corefile
  coredns -conf Corefile >dns.log 2>&1 &
}

# The image busybox:1 holds the namespaces of each pod, and serves as an application.
make_busybox_image() (
  mkdir -p busybox/layer/bin
  cd busybox
  cp ../packages/bin/busybox layer/bin/
  tar -C layer -cf layer.tar bin
  jq -n --arg architecture "$(dpkg --print-architecture)" --arg layer "sha256:$(sha256sum <layer.tar | cut -d ' ' -f 1)" \
    '{$architecture, os: "linux", config: {Cmd: ["/bin/busybox", "sleep", "999999"]}, rootfs: {type: "layers", diff_ids: [$layer]}}' >config.json
  echo '[{"Config": "config.json", "RepoTags": ["busybox:1"], "Layers": ["layer.tar"]}]' >manifest.json
  tar -cf ../share/busybox.tar manifest.json config.json layer.tar
)

# start_kubelets: each gets seven volumes. They are of the type `local`, since `hostPath` ignores a pod's fsGroup.
start_kubelets() {
  local number volume
  mkdir share/bin
  cp "$(command -v kubelet)" "$(command -v kube-proxy)" share/bin/
  cp "$PROJECT/testing/machines/kubelet" share/start-kubelet
  make_busybox_image
  kubectl apply --filename - <<END
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
END
  for number in 1 2 3; do
    start_machine $number 1 /share/start-kubelet $number
    ip route add 10.244.$number.0/24 via 10.0.0.$number
    for volume in {a..g}; do
      mkdir n$number/volumes/$volume
      kubectl apply --filename - <<END
apiVersion: v1
kind: PersistentVolume
metadata: {name: n$number-$volume}
spec:
  capacity: {storage: 10Gi}
  accessModes: [ReadWriteOnce]
  storageClassName: local
  local: {path: /volumes/$volume}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [n$number]}]}]}}
END
    done
  done
  kubectl wait --for create node/n1 node/n2 node/n3 --timeout 180s
  kubectl wait --for condition=Ready node --all --timeout 180s
}

# import_image FILE: loads it into each node.
import_image() {
  for node in n1 n2 n3; do on $node 'ctr --namespace k8s.io images import -' <"$1"; done
}
