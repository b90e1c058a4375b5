apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: meridian
spec:
  serviceName: meridian-peers
  replicas: 3
  # A cluster starts when most of its nodes are there, so none waits for another.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: meridian}
  template:
    metadata:
      labels: {app.kubernetes.io/name: meridian}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      # On as many zones as there are, and never two on one machine.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: meridian}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: meridian}
      containers:
        - name: meridian
          image: meridian:1.0.0
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: kafka, containerPort: 9092}
            - {name: kafka-logins, containerPort: 9093}
            - {name: redis, containerPort: 6379}
            - {name: s3, containerPort: 9000}
            - {name: consul, containerPort: 8500}
            - {name: dns-tcp, containerPort: 8600}
            - {name: dns, containerPort: 8600, protocol: UDP}
            - {name: webhook, containerPort: 8700}
            - {name: nats, containerPort: 4222}
            - {name: nats-ws, containerPort: 4223}
            - {name: postgres, containerPort: 5432}
            - {name: postgres-ro, containerPort: 5433}
            - {name: zookeeper, containerPort: 2181}
            - {name: otlp-grpc, containerPort: 4317}
            - {name: otlp-http, containerPort: 4318}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            # Newer clusters give pods these labels of their machines; elsewhere both are empty.
            - name: REGION
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/region']"}}
            - name: ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            # With "always" each node has a Kafka broker, too, and needs 512 MiB more.
            - {name: KAFKA, value: never}
          resources:
            requests: {cpu: 500m, memory: 1536Mi}
            limits: {memory: 3Gi} # with Kafka's process, once it is used
          # In the pod, because remote health checks require a certificate.
          readinessProbe:
            exec: {command: [wget, -q, -O, /dev/null, "http://127.0.0.1:2381/health"]}
            periodSeconds: 5
            timeoutSeconds: 5
          # A node that lacks a majority is not ready, but a restart would not help: only an unresponsive node is restarted.
          livenessProbe:
            tcpSocket: {port: client}
            periodSeconds: 10
            failureThreshold: 6
          startupProbe:
            tcpSocket: {port: client}
            periodSeconds: 5
            failureThreshold: 60
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/meridian}
            - {name: configuration, mountPath: /etc/meridian/meridian.yaml, subPath: meridian.yaml}
            - {name: certificates, mountPath: /etc/meridian/certificates}
            - {name: temporary, mountPath: /tmp}
      volumes:
        - name: configuration
          configMap: {name: meridian}
        - name: certificates
          secret: {secretName: meridian-certificates, defaultMode: 0440}
        - name: temporary
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 10Gi}}
