apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  meridian.yaml: |
    {{- toYaml .Values.config | nindent 4 }}
