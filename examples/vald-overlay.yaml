# An overlay sets fields of the ValdRelease that a ValdOperatorRelease does not have. Objects are merged, arrays are replaced, and
# null removes a field. With a null, use kubectl apply --server-side: a plain apply drops it. This file works with both.
# Before you apply it, install the Vald Helm Operator, create the namespace, and label the Nodes: see docs/guides/vald.md.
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
        persistentVolume:
          enabled: true
      gateway:
        indexReplica: 3
      overlay:
        metadata:
          labels:
            team: search
        spec:
          defaults:
            image:
              tag: v1.8.1
            time_zone: UTC
          agent:
            minReplicas: 4
            maxReplicas: 4
            ngt:
              bulk_insert_chunk_size: 100
            # This adds to the labels of the node pool. To run on every Node, write {type: null, namespace: null}.
            nodeSelector: {kubernetes.io/arch: amd64}
            topologySpreadConstraints: []
          gateway:
            lb:
              resources:
                requests:
                  cpu: 500m
