# A first Vald, which fits on one Node with 2 cores. The agents run in the same node pool as the other components.
# Before you apply it, install the Vald Helm Operator, create the namespace, and label the Node: see docs/guides/vald.md.
apiVersion: vald.vdaas.org/v1
kind: ValdOperatorRelease
metadata:
  name: small
  namespace: vald
spec:
  infrastructure:
    - role: only
      type: kind
      active: true
      clusters:
        - id: kind
          name: kind
      nodePools:
        general:
          replicas: 1
          machineResource:
            cpu: "2"
            memory: 2Gi # Two agents request 60 % of it.
  vectorEngine:
    name: small
    vald:
      agent:
        ngt:
          dimension: 3 # The length of your vectors. A later change loses the stored vectors.
        persistentVolume:
          enabled: true
          storageClass: standard # A StorageClass of your cluster.
      gateway:
        indexReplica: 1
      discoverer:
        kind: Deployment
      indexer:
        indexDuration: 2s # A search finds only indexed vectors.
      overlay:
        spec:
          defaults:
            observability: {enabled: false} # It needs an OpenTelemetry collector.
          # The small CPU requests leave room for Kubernetes, Crossplane and the Vald Helm Operator.
          agent:
            resources: {requests: {cpu: 50m}}
            terminationGracePeriodSeconds: 120 # The time for the last save. A large index needs the default, 2400.
          discoverer:
            resources: {requests: {cpu: 20m}}
          gateway:
            lb:
              resources: {requests: {cpu: 50m}}
              hpa: {enabled: false}
          manager:
            index:
              resources: {requests: {cpu: 20m}}
