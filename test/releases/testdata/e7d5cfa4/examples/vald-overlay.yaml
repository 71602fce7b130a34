# An overlay sets fields of the ValdRelease that a ValdOperatorRelease does not have. Objects are merged, arrays are replaced, and
# null removes a field.
# Before you apply it, install the Vald Helm Operator, which creates the namespace, and label the Nodes: see docs/vald.md.
apiVersion: vald.vdaas.org/v1
kind: ValdOperatorRelease
metadata:
  name: tuned
  namespace: vald
spec:
  infrastructure:
    - role: green
      type: kind
      active: true
      clusters:
        - id: abc-123
          name: tuned
      nodePools:
        general:
          replicas: 3
          machineResource:
            cpu: "4"
            memory: 16Gi
        agent:
          replicas: 6
          machineResource:
            cpu: "8"
            memory: 32Gi
  vectorEngine:
    name: tuned
    vald:
      agent:
        ngt:
          dimension: 768
          searchEdgeSize: 50
        persistentVolume:
          enabled: true
      indexer:
        indexDuration: 1m
        saveDuration: 10m
      gateway:
        indexReplica: 3
      overlay:
        metadata:
          labels:
            team: search
        spec:
          defaults:
            image:
              tag: v1.8.0
            time_zone: UTC
          agent:
            minReplicas: 4
            maxReplicas: 4
            ngt:
              bulk_insert_chunk_size: 100
            # The agents can run on every node.
            nodeSelector:
              type: null
              namespace: null
            topologySpreadConstraints: []
          gateway:
            lb:
              resources:
                requests:
                  cpu: 500m
