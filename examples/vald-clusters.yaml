# Several clusters with the same Vald. The function writes each ValdRelease to its own cluster. Apply settings/vald-delivery.yaml first, with a
# ProviderConfig for each id.
apiVersion: vald.vdaas.org/v1
kind: ValdOperatorRelease
metadata:
  name: search
  namespace: vald
spec:
  crossplane:
    compositionRef:
      name: vald-delivery
  infrastructure:
    - role: hot
      type: gke
      active: true
      clusters:
        - id: gke-tokyo-1
          name: tokyo
        - id: gke-osaka-1
          name: osaka
      nodePools:
        general:
          name: n2-standard-4
          replicas: 3
          machineResource:
            cpu: 3920m
            memory: 13Gi
        agent:
          name: n2-highmem-8
          replicas: 12
          machineResource:
            cpu: 7910m
            memory: 58Gi
    - role: standby
      type: gke
      active: true
      clusters:
        - id: gke-taiwan-1
          name: taiwan
      nodePools:
        general:
          name: n2-standard-4
          replicas: 2
          machineResource:
            cpu: 3920m
            memory: 13Gi
        agent:
          name: n2-highmem-8
          replicas: 6
          machineResource:
            cpu: 7910m
            memory: 58Gi
  vectorEngine:
    name: search
    vald:
      agent:
        ngt:
          dimension: 768
          distanceType: cos
        persistentVolume:
          enabled: true
      indexer:
        # Two CronJobs instead of an index manager.
        manager: false
        indexSchedule: "*/10 * * * *"
        saveSchedule: "0 */3 * * *"
      gateway:
        indexReplica: 3
        serviceType: ClusterIP
      discoverer:
        kind: Deployment
