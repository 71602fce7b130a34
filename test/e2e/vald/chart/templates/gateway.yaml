{{- $name := print (include "prefix" .) "vald-lb-gateway" }}
{{- if .Values.gateway.lb.enabled }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
spec:
  clusterIP: None
  selector: {app: vald-lb-gateway, {{ include "labels" . }}}
  ports: [{name: grpc, port: 8081}]
---
# This Pod also does the work of the discoverer and of the index manager.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {app: vald-lb-gateway, app.kubernetes.io/component: gateway-lb, {{ include "labels" . }}}
spec:
  selector:
    matchLabels: {app: vald-lb-gateway, {{ include "labels" . }}}
  template:
    metadata:
      labels: {app: vald-lb-gateway, app.kubernetes.io/component: gateway-lb, {{ include "labels" . }}}
    spec:
      {{- if not (include "prefix" .) }}
      nodeSelector: {{ toJson .Values.gateway.lb.nodeSelector }}
      {{- end }}
      containers:
      - name: vald-lb-gateway
        image: {{ include "image" . }}
        args:
        - -agents={{ include "agents" . }}
        - -replicas={{ .Values.gateway.lb.gateway_config.index_replica }}
        {{- if .Values.manager.index.enabled }}
        - -save={{ .Values.manager.index.indexer.auto_save_index_duration_limit }}
        {{- end }}
        - gateway
        ports: [{name: grpc, containerPort: 8081}]
        readinessProbe: {tcpSocket: {port: grpc}, periodSeconds: 1}
{{- end }}
