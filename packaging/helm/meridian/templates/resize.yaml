{{- if lt (int .Values.replicas) 3 }}{{ fail "replicas must be at least 3." }}{{ end }}
{{- /* The annotation has the number of members, also after `kubectl scale`. Claims beyond it belong to removed members. */}}
{{- with dig "metadata" "annotations" "meridian/members" "" (lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name) }}
{{- range untilStep (int .) (int $.Values.replicas) 1 }}
{{- $claim := printf "data-%s-%d" $.Release.Name . }}
{{- if lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $claim }}
{{- fail (printf "The claim %s has the data of a removed member, which cannot be used again. Delete it first." $claim) }}
{{- end }}
{{- end }}
{{- end }}
{{- define "meridian.resize" -}}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- include "meridian.pod" . | nindent 2 }}
  containers:
    - name: resize
      command: [sh, -c, {{ .Files.Get "resize.sh" | toJson }}]
      {{- include "meridian.container" . | nindent 6 }}
        - {name: REPLICAS, value: "{{ .Values.replicas }}"}
      volumeMounts:
        - {name: certificates, mountPath: /etc/meridian/certificates}
        - {name: root, mountPath: /etc/meridian/root}
        - {name: temporary, mountPath: /tmp}
  volumes:
    - {name: certificates, secret: {secretName: {{ .Release.Name }}-certificates, defaultMode: 0440}}
    - {name: root, secret: {secretName: {{ .Release.Name }}-root, defaultMode: 0440}}
    - {name: temporary, emptyDir: {}}
{{- end }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-resize
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  template:
    {{- include "meridian.resize" . | nindent 4 }}
{{- if and .Release.IsInstall (gt (int .Values.replicas) 3) }}
---
# A new cluster begins with three members. This job is no hook, since Helm would first wait for the pods that it adds.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-grow-to-{{ .Values.replicas }}
spec:
  backoffLimit: 20
  template:
    {{- include "meridian.resize" . | nindent 4 }}
{{- end }}
