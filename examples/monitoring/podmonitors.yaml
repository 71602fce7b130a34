# Where Prometheus reads the metrics of all servers, of their gateways, and of the function. None needs a token.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: chroma
spec:
  namespaceSelector:
    any: true
  selector:
    matchLabels:
      app.kubernetes.io/managed-by: function-chroma
      app.kubernetes.io/component: server
  podMetricsEndpoints:
    - port: agent
      # At each scrape, the agent counts the records.
      interval: 1m
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_label_chroma_chromadotnet_org_chroma]
          targetLabel: chroma
---
# A job of its own, so that "up" of the job above is only about servers.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: chroma-gateway
spec:
  namespaceSelector:
    any: true
  selector:
    matchLabels:
      app.kubernetes.io/managed-by: function-chroma
      app.kubernetes.io/component: gateway
  podMetricsEndpoints:
    - port: agent
      # A restart takes only seconds.
      interval: 15s
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_label_chroma_chromadotnet_org_chroma]
          targetLabel: chroma
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: function-chroma
spec:
  namespaceSelector:
    matchNames: [crossplane-system]
  selector:
    matchLabels:
      app.kubernetes.io/name: function-chroma
  podMetricsEndpoints:
    - port: metrics
      interval: 1m
