{{- define "meridian.labels" -}}
{app.kubernetes.io/name: meridian, app.kubernetes.io/instance: {{ .Release.Name | quote }}}
{{- end }}

{{- define "meridian.pod" -}}
enableServiceLinks: false
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch # or each start would give the group access to all files
  seccompProfile: {type: RuntimeDefault}
{{- end }}

{{- /* It ends with the list of variables, to which a container can add its own. */}}
{{- define "meridian.container" -}}
image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
env:
  - {name: RELEASE, value: {{ .Release.Name | quote }}}
  - {name: PEERS, value: {{ .Release.Name }}-peers.{{ .Release.Namespace }}.svc}
{{- end }}
