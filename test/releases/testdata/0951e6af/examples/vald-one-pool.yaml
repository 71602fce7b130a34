# A small cluster with one node pool. The agents run there too.
# Before you apply it, install the Vald Helm Operator, which creates the namespace, and label the Nodes: see docs/vald.md.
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
            memory: 4Gi
  vectorEngine:
    name: small
    vald:
      agent:
        ngt:
          dimension: 128
      gateway:
        indexReplica: 1
