apiVersion: v1
kind: ConfigMap
metadata:
  name: demo-config
  namespace: default
  annotations:
    crossplane.io/composition-resource-name: config
data:
  config.yaml: |
    persist_path: /data
    port: 8000
    stdout_tracing: true
