# Metrics about the status of Chroma and ValdOperatorRelease. These are Helm values for kube-prometheus-stack.
# Without Helm, give the part below `config` to kube-state-metrics with --custom-resource-state-config-file.
kube-state-metrics:
  rbac:
    extraRules:
      - apiGroups: [chroma.chromadotnet.org, vald.vdaas.org]
        resources: [chromas, xchromas, valdoperatorreleases]
        verbs: [list, watch]
  customResourceState:
    enabled: true
    config:
      kind: CustomResourceStateMetrics
      spec:
        resources:
          - groupVersionKind: {group: chroma.chromadotnet.org, version: v1alpha1, kind: Chroma}
            metricNamePrefix: kube_chroma
            labelsFromPath:
              namespace: [metadata, namespace]
              chroma: [metadata, name]
            metrics:
              - name: info
                help: Images and versions. The wanted ones are in the spec, the others in the status.
                each:
                  type: Info
                  info:
                    labelsFromPath:
                      mode: [spec, mode]
                      wanted_image: [spec, image]
                      image: [status, image]
                      data_version: [status, dataVersion]
                      # Only distributed Chromas have these versions.
                      wanted_version: [spec, distributed, version]
                      version: [status, version]
              - name: status_phase
                help: Phase of the Chroma. The current one has the value 1.
                each:
                  type: StateSet
                  stateSet:
                    labelName: phase
                    path: [status, phase]
                    list: [Creating, Migrating, Ready, Updating, Hibernated, Failed]
              - &conditions
                name: status_condition
                help: Conditions with their reasons. True has the value 1, False and Unknown have 0.
                each:
                  type: Gauge
                  gauge:
                    path: [status, conditions]
                    labelsFromPath: {type: [type], status: [status], reason: [reason]}
                    valueFrom: [status]
              - &backup
                name: status_last_backup_timestamp_seconds
                help: Time of the last successful backup.
                # An object without a backup is no error.
                errorLogV: 5
                each:
                  type: Gauge
                  gauge:
                    # With valueFrom, status.backup.loss.time would become a second sample of the same series.
                    path: [status, backup, time]
              - &proof
                name: status_last_backup_proven_timestamp_seconds
                help: When the last successful backup was read back from the store. 0 if it was not, or if there is none.
                each:
                  type: Gauge
                  gauge:
                    path: [status, backup, provenAt]
                    nilIsZero: true
          # With Crossplane claims, only the XChroma tells that the function fails.
          - groupVersionKind: {group: chroma.chromadotnet.org, version: v1alpha1, kind: XChroma}
            metricNamePrefix: kube_xchroma
            labelsFromPath:
              namespace: [spec, claimRef, namespace]
              chroma: [spec, claimRef, name]
            metrics: [*conditions]
          - groupVersionKind: {group: vald.vdaas.org, version: v1, kind: ValdOperatorRelease}
            metricNamePrefix: kube_valdoperatorrelease
            labelsFromPath:
              namespace: [metadata, namespace]
              valdoperatorrelease: [metadata, name]
            metrics:
              - name: status_phase
                help: Phase of the ValdOperatorRelease. The current one has the value 1.
                each:
                  type: StateSet
                  stateSet:
                    labelName: phase
                    path: [status, phase]
                    list: [WaitingClusterCreate, WaitingCreateVrs, Completed]
              - *conditions
              - *backup
              - *proof
              - name: status_cluster_created
                help: Whether the ValdRelease of a cluster exists.
                each:
                  type: Gauge
                  gauge:
                    path: [status, clusters]
                    labelsFromPath: {cluster: [name], role: [role], active: [active]}
                    valueFrom: [created]
              - name: status_cluster_deployed
                help: Whether the Vald Helm Operator has installed the ValdRelease of a cluster.
                each:
                  type: Gauge
                  gauge:
                    path: [status, clusters]
                    labelsFromPath: {cluster: [name], role: [role], active: [active]}
                    valueFrom: [deployed]
