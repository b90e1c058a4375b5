apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  annotations: {meridian/members: "{{ .Values.replicas }}"}
spec:
  serviceName: {{ .Release.Name }}-peers
  replicas: {{ .Values.replicas }}
  # A cluster starts when most of its nodes are there, so none waits for another.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ include "meridian.labels" . }}
  template:
    metadata:
      labels: {{ include "meridian.labels" . }}
      # A changed configuration restarts the pods, one after the other.
      annotations: {meridian/config: {{ toYaml .Values.config | sha256sum | quote }}}
    spec:
      {{- if .Values.autoscale }}
      serviceAccountName: {{ .Release.Name }}
      {{- end }}
      automountServiceAccountToken: {{ .Values.autoscale }}
      terminationGracePeriodSeconds: 60
      {{- include "meridian.pod" . | nindent 6 }}
      # On as many zones as there are, and on as many machines.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{ include "meridian.labels" . }}
      affinity:
        podAntiAffinity:
          {{- if .Values.sharedMachines }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{ include "meridian.labels" . }}
          {{- else }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{ include "meridian.labels" . }}
          {{- end }}
      containers:
        - name: meridian
          {{- include "meridian.container" . | nindent 10 }}
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            # Newer clusters give pods these labels of their machines; elsewhere both are empty.
            - name: REGION
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/region']"}}
            - name: ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - {name: peer, containerPort: 2380}
            {{- range .Values.ports }}
            - {name: {{ .name }}, containerPort: {{ .port }}, protocol: {{ .protocol | default "TCP" }}}
            {{- end }}
          resources: {{ toJson .Values.resources }}
          readinessProbe:
            exec: {command: [sh, -c, {{ .Files.Get "ready.sh" | toJson }}]}
            periodSeconds: 5
            timeoutSeconds: 20
          # A node that lacks a majority is not ready, but a restart would not help: only a closed port causes one.
          livenessProbe:
            tcpSocket: {port: client}
            periodSeconds: 10
            failureThreshold: 6
          startupProbe:
            tcpSocket: {port: client}
            periodSeconds: 5
            failureThreshold: 60
          volumeMounts:
            - {name: data, mountPath: /var/lib/meridian}
            - {name: configuration, mountPath: /etc/meridian/meridian.yaml, subPath: meridian.yaml}
            - {name: certificates, mountPath: /etc/meridian/certificates}
            - {name: temporary, mountPath: /tmp}
      volumes:
        - {name: configuration, configMap: {name: {{ .Release.Name }}}}
        - {name: certificates, secret: {secretName: {{ .Release.Name }}-certificates, defaultMode: 0440}}
        - {name: temporary, emptyDir: {}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.class }}
        storageClassName: {{ . }}
        {{- end }}
        resources: {requests: {storage: {{ .Values.storage.size }}}}
