# One cluster with a node pool for the agents, volumes and an Ingress. This is the example in the documentation of the Vald Operator.
# Before you apply it, install the Vald Helm Operator, which creates the namespace, and label the Nodes: see docs/vald.md.
apiVersion: vald.vdaas.org/v1
kind: ValdOperatorRelease
metadata:
  name: my-vor
  namespace: vald
spec:
  infrastructure:
    - role: green
      type: kind
      active: true
      clusters:
        - id: abc-123
          name: cluster-a
      nodePools:
        general:
          name: general-pool
          replicas: 3
          machineResource:
            cpu: "4"
            memory: 16Gi
            storage: 100Gi
        agent:
          name: agent-pool
          replicas: 6
          machineResource:
            cpu: "8"
            memory: 32Gi
  vectorEngine:
    name: my-vald
    vald:
      defaults:
        logLevel: warn
      agent:
        ngt:
          dimension: 768
          distanceType: l2
          objectType: float
          creationEdgeSize: 20
          searchEdgeSize: 10
        persistentVolume:
          enabled: true
          storageClass: standard
          accessMode: ReadWriteOnce
      indexer:
        indexSchedule: "@every 1m"
        concurrency: 2
        manager: true
        indexDuration: 1h
        saveDuration: 1h
      gateway:
        indexReplica: 3
        serviceType: LoadBalancer
        ingress:
          enabled: true
          host: vald.example.com
      discoverer:
        kind: DaemonSet
      overlay: {}
