# For clients: any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
spec:
  selector: {{ include "meridian.labels" . }}
  # A command may send several requests, and only the node that has started a query knows it.
  sessionAffinity: ClientIP
  ports: {{ toJson .Values.ports }}
---
# For the nodes, which discover each other before they are ready, and for clients that want a particular one.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-peers
spec:
  selector: {{ include "meridian.labels" . }}
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - {name: client, port: 2379}
    - {name: peer, port: 2380}
