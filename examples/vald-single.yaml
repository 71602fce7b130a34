# A product search in one cluster. The agents have their own node pool and keep their indexes on volumes. Clients use an Ingress.
# Before you apply it, install the Vald Helm Operator, create the namespace, and label the Nodes: see docs/guides/vald.md.
apiVersion: vald.vdaas.org/v1
kind: ValdOperatorRelease
metadata:
  name: my-vor
  namespace: vald
spec:
  backup: # Create the Secret first, as docs/guides/backup.md says, or remove these lines.
    schedule: "0 3 * * *"
    repositorySecret: {name: products-backup}
    keep: {daily: 7, weekly: 4}
  vectorEngine:
    name: products
    vald:
      agent:
        ngt:
          dimension: 384 # The length of your vectors.
          distanceType: cos
        persistentVolume:
          enabled: true # The function computes the size from the memory of an agent.
          storageClass: standard # A StorageClass of your cluster.
      gateway:
        indexReplica: 2 # Two agents store each vector.
        ingress: {enabled: true, host: products.example.org}
      discoverer: {kind: Deployment}
      defaults: {logLevel: info}
      overlay:
        spec:
          # All of this is for a lost Node: see docs/guides/vald.md.
          agent:
            tolerations: &tolerations # The last two repeat those of the node pools, which this list replaces.
              # Writes fail until Kubernetes evicts a lost agent. By default, it waits five minutes.
              - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10}
              - {key: namespace, operator: Exists, effect: NoSchedule}
              - {key: type, operator: Exists}
          manager:
            index:
              tolerations: *tolerations
          discoverer: {minReplicas: 2}
          defaults:
            grpc:
              client: # Searches stop waiting for a lost agent before its eviction.
                call_option: {wait_for_ready: false}
                backoff: {retry_count: 2}
                dial_option: {backoff_max_delay: 5s}
  infrastructure:
    - clusters:
        - {name: shop, id: shop-1} # The ValdRelease is called vald-shop: the namespace and this name.
      active: true
      role: production # The role and the type become labels of the ValdRelease.
      type: on-premises
      nodePools:
        # For each pool: the number of Nodes, and the size of one Node.
        agent:
          replicas: 4
          machineResource: {cpu: "16", memory: 64Gi}
        general:
          replicas: 2
          machineResource: {cpu: "4", memory: 8Gi}
