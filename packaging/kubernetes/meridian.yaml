# The same file for all pods: what differs comes from their environment.
node:
  id: "${env:POD_NAME}"
  region: "${env:REGION:-local}"
  zone: "${env:ZONE:-local}"
  data: /var/lib/meridian/node
cluster:
  self:
    id: "${env:POD_NAME}"
    peer: "${env:POD_NAME}.meridian-peers.${env:POD_NAMESPACE}.svc:2380"
    client: "https://${env:POD_NAME}.meridian-peers.${env:POD_NAMESPACE}.svc:2379"
    metrics: "http://127.0.0.1:2381"
  # The nodes that the cluster begins with. Later ones join them; see the script `resize`.
  members:
    - id: meridian-0
      peer: "meridian-0.meridian-peers.${env:POD_NAMESPACE}.svc:2380"
      client: "https://meridian-0.meridian-peers.${env:POD_NAMESPACE}.svc:2379"
      metrics: "http://127.0.0.1:2381"
    - id: meridian-1
      peer: "meridian-1.meridian-peers.${env:POD_NAMESPACE}.svc:2380"
      client: "https://meridian-1.meridian-peers.${env:POD_NAMESPACE}.svc:2379"
      metrics: "http://127.0.0.1:2381"
    - id: meridian-2
      peer: "meridian-2.meridian-peers.${env:POD_NAMESPACE}.svc:2380"
      client: "https://meridian-2.meridian-peers.${env:POD_NAMESPACE}.svc:2379"
      metrics: "http://127.0.0.1:2381"
peer:
  listen: "0.0.0.0:2380"
  tls:
    certificate: "/etc/meridian/certificates/${env:POD_NAME}.crt"
    key: "/etc/meridian/certificates/${env:POD_NAME}.key"
    authorities: /etc/meridian/certificates/nodes-authority.crt
client:
  listen: "0.0.0.0:2379"
  tls:
    certificate: "/etc/meridian/certificates/${env:POD_NAME}.crt"
    key: "/etc/meridian/certificates/${env:POD_NAME}.key"
    authorities: /etc/meridian/certificates/clients-authority.crt
kafka:
  startup: "${env:KAFKA:-never}"
  listen: "0.0.0.0:9092"
  advertised-host: "${env:POD_NAME}.meridian-peers.${env:POD_NAMESPACE}.svc"
  tls:
    certificate: "/etc/meridian/certificates/${env:POD_NAME}.crt"
    key: "/etc/meridian/certificates/${env:POD_NAME}.key"
    authorities: /etc/meridian/certificates/clients-authority.crt
cache:
  listen: "0.0.0.0:6379"
  tls:
    certificate: "/etc/meridian/certificates/${env:POD_NAME}.crt"
    key: "/etc/meridian/certificates/${env:POD_NAME}.key"
    authorities: /etc/meridian/certificates/clients-authority.crt
files:
  listen: "0.0.0.0:9000"
  tls:
    certificate: "/etc/meridian/certificates/${env:POD_NAME}.crt"
    key: "/etc/meridian/certificates/${env:POD_NAME}.key"
registry:
  listen: "0.0.0.0:8500"
  dns-listen: "0.0.0.0:8600"
  tls:
    certificate: "/etc/meridian/certificates/${env:POD_NAME}.crt"
    key: "/etc/meridian/certificates/${env:POD_NAME}.key"
    authorities: /etc/meridian/certificates/clients-authority.crt
flow:
  listen: "0.0.0.0:8700"
  tls:
    certificate: "/etc/meridian/certificates/${env:POD_NAME}.crt"
    key: "/etc/meridian/certificates/${env:POD_NAME}.key"
postgres:
  listen: "0.0.0.0:5432"
  tls:
    certificate: "/etc/meridian/certificates/${env:POD_NAME}.crt"
    key: "/etc/meridian/certificates/${env:POD_NAME}.key"
zookeeper:
  listen: "0.0.0.0:2181"
  tls:
    certificate: "/etc/meridian/certificates/${env:POD_NAME}.crt"
    key: "/etc/meridian/certificates/${env:POD_NAME}.key"
messaging:
  listen: "0.0.0.0:4222"
  tls:
    certificate: "/etc/meridian/certificates/${env:POD_NAME}.crt"
    key: "/etc/meridian/certificates/${env:POD_NAME}.key"
    authorities: /etc/meridian/certificates/clients-authority.crt
telemetry:
  listen: "0.0.0.0:4317"
  tls:
    certificate: "/etc/meridian/certificates/${env:POD_NAME}.crt"
    key: "/etc/meridian/certificates/${env:POD_NAME}.key"
    authorities: /etc/meridian/certificates/clients-authority.crt
