# For clients: any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: meridian
spec:
  selector: {app.kubernetes.io/name: meridian}
  ports:
    - {name: client, port: 2379, targetPort: client}
    - {name: kafka, port: 9092, targetPort: kafka}
    - {name: kafka-logins, port: 9093, targetPort: kafka-logins}
    - {name: redis, port: 6379, targetPort: redis}
    - {name: s3, port: 9000, targetPort: s3}
    - {name: consul, port: 8500, targetPort: consul}
    - {name: dns-tcp, port: 8600, targetPort: dns-tcp}
    - {name: dns, port: 8600, targetPort: dns, protocol: UDP}
    - {name: webhook, port: 8700, targetPort: webhook}
    - {name: nats, port: 4222, targetPort: nats}
    - {name: nats-ws, port: 4223, targetPort: nats-ws}
    - {name: postgres, port: 5432, targetPort: postgres}
    - {name: postgres-ro, port: 5433, targetPort: postgres-ro}
    - {name: zookeeper, port: 2181, targetPort: zookeeper}
    - {name: otlp-grpc, port: 4317, targetPort: otlp-grpc}
    - {name: otlp-http, port: 4318, targetPort: otlp-http}
---
# For the nodes, which discover each other before they are ready, and for clients that want a particular one.
apiVersion: v1
kind: Service
metadata:
  name: meridian-peers
spec:
  selector: {app.kubernetes.io/name: meridian}
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - {name: client, port: 2379, targetPort: client}
    - {name: kafka, port: 9092, targetPort: kafka}
    - {name: kafka-logins, port: 9093, targetPort: kafka-logins}
    - {name: peer, port: 2380, targetPort: peer}
