{{- $agent := .Values.agent }}
{{- $name := print (include "prefix" .) "vald-agent" }}
{{- $saves := and $agent.persistentVolume.enabled $agent.ngt.index_path (not $agent.ngt.enable_in_memory_mode) }}
{{- if $agent.enabled }}
# As in Vald, a new configuration restarts no agent.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-config
data:
  ngt.json: {{ toJson $agent.ngt | quote }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
spec:
  clusterIP: None
  selector: {app: vald-agent, {{ include "labels" . }}}
  ports: [{name: grpc, port: 8081}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {app: vald-agent, app.kubernetes.io/component: agent, {{ include "labels" . }}}
  annotations: {{ toJson $agent.annotations }}
spec:
  serviceName: {{ $name }}
  replicas: {{ $agent.minReplicas }}
  podManagementPolicy: {{ $agent.podManagementPolicy }}
  selector:
    matchLabels: {app: vald-agent}
  template:
    metadata:
      labels: {app: vald-agent, app.kubernetes.io/component: agent, {{ include "labels" . }}}
    spec:
      {{- if not (include "prefix" .) }}
      nodeSelector: {{ toJson $agent.nodeSelector }}
      {{- end }}
      securityContext: {fsGroup: 65532}
      containers:
      - name: vald-agent
        image: {{ include "image" . }}
        args: [agent]
        resources: {{ toJson $agent.resources }}
        ports: [{name: grpc, containerPort: 8081}]
        readinessProbe: {tcpSocket: {port: grpc}, periodSeconds: 1}
        volumeMounts:
        - {name: config, mountPath: /etc/server}
        {{- if $saves }}
        - {name: vald-agent-pvc, mountPath: {{ dir $agent.ngt.index_path }}}
        {{- end }}
      volumes:
      - {name: config, configMap: {name: {{ $name }}-config}}
  {{- if $saves }}
  volumeClaimTemplates:
  - metadata: {name: vald-agent-pvc}
    spec:
      accessModes: [{{ $agent.persistentVolume.accessMode }}]
      storageClassName: {{ $agent.persistentVolume.storageClass }}
      resources: {requests: {storage: {{ $agent.persistentVolume.size }}}}
  {{- end }}
{{- end }}
