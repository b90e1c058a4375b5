# At least 3. `helm upgrade` adds new members, and drains those that it removes.
replicas: 3

# Lets several nodes run on one machine, as in minikube or kind. The cluster may then not survive the loss of that machine.
sharedMachines: false

image:
  repository: meridian
  tag: "" # the chart's version. VERSION-postgres includes PostgreSQL, and VERSION-full the workers too
  pullSecrets: []

storage:
  size: 10Gi
  class: "" # the cluster's default

resources:
  requests: {cpu: 500m, memory: 1536Mi}
  limits: {memory: 3Gi} # enough for Kafka's process too

# Lets the nodes scale the deployments of their namespace, and discover their pods.
autoscale: false

# Further variables of the nodes, such as MERIDIAN_JAVA_OPTIONS.
env: []
nodeSelector: {}
tolerations: []

# The ports for clients.
ports:
  - {name: client, port: 2379}
  - {name: kafka, port: 9092}
  - {name: kafka-logins, port: 9093}
  - {name: redis, port: 6379}
  - {name: s3, port: 9000}
  - {name: consul, port: 8500}
  - {name: dns-tcp, port: 8600}
  - {name: dns, port: 8600, protocol: UDP}
  - {name: webhook, port: 8700}
  - {name: nats, port: 4222}
  - {name: nats-ws, port: 4223}
  - {name: postgres, port: 5432}
  - {name: postgres-ro, port: 5433}
  - {name: zookeeper, port: 2181}
  - {name: otlp-grpc, port: 4317}
  - {name: otlp-http, port: 4318}

# The configuration of all nodes; your values are merged into it. RELEASE is the release's name, and PEERS the domain of its pods.
config:
  node:
    id: ${env:POD_NAME}
    region: ${env:REGION:-local}
    zone: ${env:ZONE:-local}
    data: /var/lib/meridian/node
  cluster:
    self:
      id: ${env:POD_NAME}
      peer: ${env:POD_NAME}.${env:PEERS}:2380
      client: https://${env:POD_NAME}.${env:PEERS}:2379
      metrics: http://127.0.0.1:2381
    # The cluster begins with these three. Further pods join them.
    members:
      - id: ${env:RELEASE}-0
        peer: ${env:RELEASE}-0.${env:PEERS}:2380
        client: https://${env:RELEASE}-0.${env:PEERS}:2379
        metrics: http://127.0.0.1:2381
      - id: ${env:RELEASE}-1
        peer: ${env:RELEASE}-1.${env:PEERS}:2380
        client: https://${env:RELEASE}-1.${env:PEERS}:2379
        metrics: http://127.0.0.1:2381
      - id: ${env:RELEASE}-2
        peer: ${env:RELEASE}-2.${env:PEERS}:2380
        client: https://${env:RELEASE}-2.${env:PEERS}:2379
        metrics: http://127.0.0.1:2381
  peer:
    listen: 0.0.0.0:2380
    tls:
      certificate: certificates/${env:POD_NAME}.crt
      key: certificates/${env:POD_NAME}.key
      authorities: certificates/nodes-authority.crt
  client:
    listen: 0.0.0.0:2379
    tls: &with-client-certificates
      certificate: certificates/${env:POD_NAME}.crt
      key: certificates/${env:POD_NAME}.key
      authorities: certificates/clients-authority.crt
  files:
    listen: 0.0.0.0:9000
    tls: &without-client-certificates
      certificate: certificates/${env:POD_NAME}.crt
      key: certificates/${env:POD_NAME}.key
  kafka:
    startup: never # with `always` each node has a broker, and needs 512 MiB more
    listen: 0.0.0.0:9092
    advertised-host: ${env:POD_NAME}.${env:PEERS}
    tls: *with-client-certificates
  cache: {listen: "0.0.0.0:6379", tls: *with-client-certificates}
  registry: {listen: "0.0.0.0:8500", dns-listen: "0.0.0.0:8600", tls: *with-client-certificates}
  messaging: {listen: "0.0.0.0:4222", tls: *with-client-certificates}
  telemetry: {listen: "0.0.0.0:4317", tls: *with-client-certificates}
  flow: {listen: "0.0.0.0:8700", tls: *without-client-certificates}
  postgres: {listen: "0.0.0.0:5432", tls: *without-client-certificates}
  # Clients in other pods cannot start it: add `startup: always` to use it.
  zookeeper: {listen: "0.0.0.0:2181", tls: *without-client-certificates}
