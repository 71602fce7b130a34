# The ValdReleases are delivered by Objects, and provider-kubernetes is not running.
---
apiVersion: kubernetes.m.crossplane.io/v1alpha1
kind: ClusterProviderConfig
metadata:
  creationTimestamp: "2026-01-01T00:00:00Z"
  generation: 1
  name: default
  resourceVersion: "5"
  uid: 17156075-0000-4000-8000-000000000005
---
apiVersion: v1
kind: Namespace
metadata:
  creationTimestamp: "2026-01-01T00:00:00Z"
  finalizers:
  - kubernetes
  name: default
  resourceVersion: "2"
  uid: 3c6ef362-0000-4000-8000-000000000002
status:
  phase: Active
---
apiVersion: v1
kind: Node
metadata:
  creationTimestamp: "2026-01-01T00:00:00Z"
  managedFields:
  - apiVersion: v1
    fieldsType: FieldsV1
    fieldsV1:
      f:spec: {}
    manager: kubectl-server-side-apply
    operation: Apply
    time: "2026-01-01T00:00:00Z"
  - apiVersion: v1
    fieldsType: FieldsV1
    fieldsV1:
      f:status:
        .: {}
        f:conditions:
          .: {}
          k:{"type":"Ready"}:
            .: {}
            f:lastTransitionTime: {}
            f:reason: {}
            f:status: {}
            f:type: {}
    manager: kube-controller-manager
    operation: Update
    subresource: status
    time: "2026-01-01T00:00:00Z"
  name: node-1
  resourceVersion: "7"
  uid: 9e3779b1-0000-4000-8000-000000000001
spec: {}
status:
  conditions:
  - lastTransitionTime: "2026-01-01T00:00:00Z"
    reason: KubeletReady
    status: "True"
    type: Ready
---
apiVersion: kubernetes.m.crossplane.io/v1alpha1
kind: Object
metadata:
  annotations:
    crossplane.io/composition-resource-name: delivery-blue
  creationTimestamp: "2026-01-01T00:00:00Z"
  generation: 1
  labels:
    crossplane.io/composite: demo
  managedFields:
  - apiVersion: kubernetes.m.crossplane.io/v1alpha1
    fieldsType: FieldsV1
    fieldsV1:
      f:metadata:
        f:annotations:
          .: {}
          f:crossplane.io/composition-resource-name: {}
        f:labels:
          .: {}
          f:crossplane.io/composite: {}
        f:ownerReferences:
          k:{"uid":"b54cda26-0000-4000-8000-000000000006"}:
            .: {}
            f:apiVersion: {}
            f:blockOwnerDeletion: {}
            f:controller: {}
            f:kind: {}
            f:name: {}
            f:uid: {}
      f:spec:
        .: {}
        f:forProvider:
          .: {}
          f:manifest:
            .: {}
            f:apiVersion: {}
            f:kind: {}
            f:metadata:
              .: {}
              f:labels:
                .: {}
                f:app.kubernetes.io/managed-by: {}
                f:managed-generation: {}
                f:role: {}
                f:type: {}
                f:vald.vdaas.org/managed-resource: {}
              f:name: {}
              f:namespace: {}
            f:spec:
              .: {}
              f:agent:
                .: {}
                f:hpa:
                  .: {}
                  f:enabled: {}
                f:image:
                  .: {}
                  f:pullPolicy: {}
                f:kind: {}
                f:logging:
                  .: {}
                  f:format: {}
                  f:level: {}
                  f:logger: {}
                f:maxReplicas: {}
                f:minReplicas: {}
                f:ngt:
                  .: {}
                  f:auto_index_check_duration: {}
                  f:auto_index_duration_limit: {}
                  f:auto_save_index_duration: {}
                  f:bulk_insert_chunk_size: {}
                  f:creation_edge_size: {}
                  f:dimension: {}
                  f:distance_type: {}
                  f:enable_in_memory_mode: {}
                  f:object_type: {}
                  f:search_edge_size: {}
                f:nodeSelector:
                  .: {}
                  f:namespace: {}
                  f:type: {}
                f:podManagementPolicy: {}
                f:resources:
                  .: {}
                  f:limits:
                    .: {}
                    f:cpu: {}
                  f:requests:
                    .: {}
                    f:cpu: {}
                    f:memory: {}
                f:rollingUpdate:
                  .: {}
                  f:maxSurge: {}
                  f:maxUnavailable: {}
                f:terminationGracePeriodSeconds: {}
                f:tolerations: {}
                f:topologySpreadConstraints: {}
              f:defaults:
                .: {}
                f:image:
                  .: {}
                  f:tag: {}
                f:logging:
                  .: {}
                  f:format: {}
                  f:level: {}
                  f:logger: {}
                f:observability:
                  .: {}
                  f:enabled: {}
                  f:otlp:
                    .: {}
                    f:collector_endpoint: {}
                  f:trace:
                    .: {}
                    f:enabled: {}
                f:server_config:
                  .: {}
                  f:servers:
                    .: {}
                    f:grpc:
                      .: {}
                      f:server:
                        .: {}
                        f:grpc:
                          .: {}
                          f:interceptors: {}
                f:time_zone: {}
              f:discoverer:
                .: {}
                f:clusterRole:
                  .: {}
                  f:name: {}
                f:clusterRoleBinding:
                  .: {}
                  f:name: {}
                f:discoverer:
                  .: {}
                  f:discovery_duration: {}
                f:externalTrafficPolicy: {}
                f:image:
                  .: {}
                  f:pullPolicy: {}
                f:kind: {}
                f:logging:
                  .: {}
                  f:format: {}
                  f:level: {}
                  f:logger: {}
                f:nodeSelector:
                  .: {}
                  f:namespace: {}
                  f:type: {}
                f:resources:
                  .: {}
                  f:limits:
                    .: {}
                    f:cpu: {}
                    f:memory: {}
                  f:requests:
                    .: {}
                    f:cpu: {}
                    f:memory: {}
                f:rollingUpdate:
                  .: {}
                  f:maxSurge: {}
                  f:maxUnavailable: {}
                f:serviceType: {}
                f:tolerations: {}
                f:topologySpreadConstraints: {}
              f:gateway:
                .: {}
                f:lb:
                  .: {}
                  f:enabled: {}
                  f:gateway_config:
                    .: {}
                    f:index_replica: {}
                  f:hpa:
                    .: {}
                    f:targetCPUUtilizationPercentage: {}
                  f:image:
                    .: {}
                    f:pullPolicy: {}
                  f:ingress:
                    .: {}
                    f:defaultBackend:
                      .: {}
                      f:enabled: {}
                    f:enabled: {}
                    f:pathType: {}
                    f:servicePort: {}
                  f:logging:
                    .: {}
                    f:format: {}
                    f:level: {}
                    f:logger: {}
                  f:maxReplicas: {}
                  f:minReplicas: {}
                  f:nodeSelector:
                    .: {}
                    f:namespace: {}
                    f:type: {}
                  f:resources:
                    .: {}
                    f:limits:
                      .: {}
                      f:cpu: {}
                      f:memory: {}
                    f:requests:
                      .: {}
                      f:cpu: {}
                      f:memory: {}
                  f:rollingUpdate:
                    .: {}
                    f:maxSurge: {}
                    f:maxUnavailable: {}
                  f:serviceType: {}
                  f:tolerations: {}
                  f:topologySpreadConstraints: {}
              f:manager:
                .: {}
                f:index:
                  .: {}
                  f:creator:
                    .: {}
                    f:image:
                      .: {}
                      f:pullPolicy: {}
                  f:enabled: {}
                  f:image:
                    .: {}
                    f:pullPolicy: {}
                  f:indexer:
                    .: {}
                    f:auto_index_check_duration: {}
                    f:auto_index_duration_limit: {}
                    f:auto_save_index_duration_limit: {}
                    f:auto_save_index_wait_duration: {}
                    f:concurrency: {}
                  f:logging:
                    .: {}
                    f:format: {}
                    f:level: {}
                    f:logger: {}
                  f:nodeSelector:
                    .: {}
                    f:namespace: {}
                    f:type: {}
                  f:resources:
                    .: {}
                    f:limits:
                      .: {}
                      f:cpu: {}
                      f:memory: {}
                    f:requests:
                      .: {}
                      f:cpu: {}
                      f:memory: {}
                  f:saver:
                    .: {}
                    f:image:
                      .: {}
                      f:pullPolicy: {}
                  f:tolerations: {}
                  f:topologySpreadConstraints: {}
        f:providerConfigRef:
          .: {}
          f:kind: {}
          f:name: {}
    manager: apiextensions.crossplane.io/composed/3a3c79fad27c0857de4aa97e74f5594c9dc6df638f1288bad222da2c42db219e
    operation: Apply
    time: "2026-01-01T00:00:00Z"
  name: default-blue
  namespace: default
  ownerReferences:
  - apiVersion: vald.vdaas.org/v1
    blockOwnerDeletion: true
    controller: true
    kind: ValdOperatorRelease
    name: demo
    uid: b54cda26-0000-4000-8000-000000000006
  resourceVersion: "13"
  uid: 538453d7-0000-4000-8000-000000000007
spec:
  forProvider:
    manifest:
      apiVersion: vald.vdaas.org/v1
      kind: ValdRelease
      metadata:
        labels:
          app.kubernetes.io/managed-by: vald.vdaas.org
          managed-generation: "3"
          role: blue
          type: eks
          vald.vdaas.org/managed-resource: ValdRelease
        name: default-blue
        namespace: default
      spec:
        agent:
          hpa:
            enabled: false
          image:
            pullPolicy: IfNotPresent
          kind: StatefulSet
          logging:
            format: raw
            level: warn
            logger: glg
          maxReplicas: 6
          minReplicas: 6
          ngt:
            auto_index_check_duration: -1h
            auto_index_duration_limit: -1h
            auto_save_index_duration: -1h
            bulk_insert_chunk_size: 10
            creation_edge_size: 20
            dimension: 768
            distance_type: l2
            enable_in_memory_mode: true
            object_type: float
            search_edge_size: 10
          nodeSelector:
            namespace: default
            type: general
          podManagementPolicy: Parallel
          resources:
            limits:
              cpu: 2400m
            requests:
              cpu: 1200m
              memory: 5154M
          rollingUpdate:
            maxSurge: "1"
            maxUnavailable: "1"
          terminationGracePeriodSeconds: 2400
          tolerations:
          - effect: NoSchedule
            key: namespace
            operator: Equal
            value: default
          - key: type
            operator: Equal
            value: general
          topologySpreadConstraints:
          - labelSelector:
              matchLabels:
                app.kubernetes.io/component: agent
            maxSkew: 1
            topologyKey: kubernetes.io/hostname
            whenUnsatisfiable: DoNotSchedule
        defaults:
          image:
            tag: nightly
          logging:
            format: raw
            level: warn
            logger: glg
          observability:
            enabled: true
            otlp:
              collector_endpoint: otel-collector.monitoring.svc.cluster.local:4317
            trace:
              enabled: false
          server_config:
            servers:
              grpc:
                server:
                  grpc:
                    interceptors:
                    - RecoverInterceptor
                    - MetricInterceptor
          time_zone: Asia/Tokyo
        discoverer:
          clusterRole:
            name: default
          clusterRoleBinding:
            name: default
          discoverer:
            discovery_duration: 200ms
          externalTrafficPolicy: Local
          image:
            pullPolicy: IfNotPresent
          kind: DaemonSet
          logging:
            format: raw
            level: warn
            logger: glg
          nodeSelector:
            namespace: default
            type: general
          resources:
            limits:
              cpu: 600m
              memory: 200Mi
            requests:
              cpu: 200m
              memory: 65Mi
          rollingUpdate:
            maxSurge: 30%
            maxUnavailable: 0%
          serviceType: NodePort
          tolerations:
          - effect: NoSchedule
            key: namespace
            operator: Equal
            value: default
          - key: type
            operator: Equal
            value: general
          topologySpreadConstraints:
          - labelSelector:
              matchLabels:
                app.kubernetes.io/component: discoverer
            maxSkew: 1
            topologyKey: kubernetes.io/hostname
            whenUnsatisfiable: DoNotSchedule
        gateway:
          lb:
            enabled: true
            gateway_config:
              index_replica: 1
            hpa:
              targetCPUUtilizationPercentage: 80
            image:
              pullPolicy: IfNotPresent
            ingress:
              defaultBackend:
                enabled: false
              enabled: false
              pathType: Prefix
              servicePort: grpc
            logging:
              format: raw
              level: warn
              logger: glg
            maxReplicas: 12
            minReplicas: 3
            nodeSelector:
              namespace: default
              type: general
            resources:
              limits:
                cpu: "2"
                memory: 700Mi
              requests:
                cpu: 200m
                memory: 150Mi
            rollingUpdate:
              maxSurge: 25%
              maxUnavailable: 10%
            serviceType: NodePort
            tolerations:
            - effect: NoSchedule
              key: namespace
              operator: Equal
              value: default
            - key: type
              operator: Equal
              value: general
            topologySpreadConstraints:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/component: gateway-lb
              maxSkew: 1
              topologyKey: kubernetes.io/hostname
              whenUnsatisfiable: DoNotSchedule
        manager:
          index:
            creator:
              image:
                pullPolicy: IfNotPresent
            enabled: true
            image:
              pullPolicy: IfNotPresent
            indexer:
              auto_index_check_duration: 1h
              auto_index_duration_limit: 1h
              auto_save_index_duration_limit: -1h
              auto_save_index_wait_duration: 1h
              concurrency: 1
            logging:
              format: raw
              level: warn
              logger: glg
            nodeSelector:
              namespace: default
              type: general
            resources:
              limits:
                cpu: "1"
                memory: 500Mi
              requests:
                cpu: 200m
                memory: 80Mi
            saver:
              image:
                pullPolicy: IfNotPresent
            tolerations:
            - effect: NoSchedule
              key: namespace
              operator: Equal
              value: default
            - key: type
              operator: Equal
              value: general
            topologySpreadConstraints:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/component: manager-index
              maxSkew: 1
              topologyKey: kubernetes.io/hostname
              whenUnsatisfiable: DoNotSchedule
  providerConfigRef:
    kind: ProviderConfig
    name: eks-blue
---
apiVersion: kubernetes.m.crossplane.io/v1alpha1
kind: ProviderConfig
metadata:
  creationTimestamp: "2026-01-01T00:00:00Z"
  generation: 1
  name: default
  namespace: default
  resourceVersion: "3"
  uid: daa66d13-0000-4000-8000-000000000003
---
allowVolumeExpansion: true
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  annotations:
    storageclass.kubernetes.io/is-default-class: "true"
  creationTimestamp: "2026-01-01T00:00:00Z"
  generation: 1
  managedFields:
  - apiVersion: storage.k8s.io/v1
    fieldsType: FieldsV1
    fieldsV1:
      f:allowVolumeExpansion: {}
      f:metadata:
        f:annotations:
          f:storageclass.kubernetes.io/is-default-class: {}
      f:provisioner: {}
      f:volumeBindingMode: {}
    manager: kubectl-server-side-apply
    operation: Apply
    time: "2026-01-01T00:00:00Z"
  name: standard
  resourceVersion: "4"
  uid: 78dde6c4-0000-4000-8000-000000000004
provisioner: csi.example.org
volumeBindingMode: WaitForFirstConsumer
---
apiVersion: vald.vdaas.org/v1
kind: ValdOperatorRelease
metadata:
  creationTimestamp: "2026-01-01T00:00:00Z"
  finalizers:
  - composite.apiextensions.crossplane.io
  generation: 4
  labels:
    crossplane.io/composite: demo
  managedFields:
  - apiVersion: vald.vdaas.org/v1
    fieldsType: FieldsV1
    fieldsV1:
      f:spec:
        .: {}
        f:crossplane:
          .: {}
          f:resourceRefs: {}
    manager: apiextensions.crossplane.io/composite
    operation: Apply
    time: "2026-01-01T00:00:00Z"
  - apiVersion: vald.vdaas.org/v1
    fieldsType: FieldsV1
    fieldsV1:
      f:status:
        f:clusters: {}
        f:conditions:
          k:{"type":"Ready"}:
            .: {}
            f:lastTransitionTime: {}
            f:observedGeneration: {}
            f:reason: {}
            f:status: {}
            f:type: {}
          k:{"type":"Responsive"}:
            .: {}
            f:lastTransitionTime: {}
            f:observedGeneration: {}
            f:reason: {}
            f:status: {}
            f:type: {}
          k:{"type":"Synced"}:
            .: {}
            f:lastTransitionTime: {}
            f:observedGeneration: {}
            f:reason: {}
            f:status: {}
            f:type: {}
          k:{"type":"WaitingClusterCreate"}:
            .: {}
            f:lastTransitionTime: {}
            f:message: {}
            f:reason: {}
            f:status: {}
            f:type: {}
          k:{"type":"WaitingCreateVrs"}:
            .: {}
            f:lastTransitionTime: {}
            f:message: {}
            f:reason: {}
            f:status: {}
            f:type: {}
        f:managedGeneration: {}
        f:observedGeneration: {}
        f:phase: {}
        f:progress:
          .: {}
          f:completed: {}
          f:total: {}
        f:specHash: {}
    manager: apiextensions.crossplane.io/composite
    operation: Apply
    subresource: status
    time: "2026-01-01T00:00:00Z"
  - apiVersion: vald.vdaas.org/v1
    fieldsType: FieldsV1
    fieldsV1:
      f:spec:
        .: {}
        f:infrastructure: {}
        f:vectorEngine:
          .: {}
          f:name: {}
          f:vald:
            .: {}
            f:agent:
              .: {}
              f:ngt:
                .: {}
                f:creationEdgeSize: {}
                f:dimension: {}
                f:distanceType: {}
                f:objectType: {}
                f:searchEdgeSize: {}
            f:defaults: {}
            f:discoverer:
              .: {}
              f:kind: {}
            f:gateway:
              .: {}
              f:indexReplica: {}
            f:indexer:
              .: {}
              f:concurrency: {}
              f:indexDuration: {}
              f:indexSchedule: {}
              f:indexSuspend: {}
              f:manager: {}
              f:saveDuration: {}
              f:saveSchedule: {}
              f:saveSuspend: {}
    manager: kubectl-server-side-apply
    operation: Apply
    time: "2026-01-01T00:00:00Z"
  - apiVersion: vald.vdaas.org/v1
    fieldsType: FieldsV1
    fieldsV1:
      f:metadata:
        f:finalizers:
          .: {}
          v:"composite.apiextensions.crossplane.io": {}
        f:labels:
          .: {}
          f:crossplane.io/composite: {}
      f:spec:
        f:crossplane:
          .: {}
          f:compositionRef:
            .: {}
            f:name: {}
          f:compositionRevisionRef:
            .: {}
            f:name: {}
    manager: crossplane
    operation: Update
    time: "2026-01-01T00:00:00Z"
  - apiVersion: vald.vdaas.org/v1
    fieldsType: FieldsV1
    fieldsV1:
      f:status:
        f:conditions:
          k:{"type":"Ready"}:
            .: {}
            f:lastTransitionTime: {}
            f:observedGeneration: {}
            f:reason: {}
            f:status: {}
            f:type: {}
          k:{"type":"Synced"}:
            .: {}
            f:lastTransitionTime: {}
            f:observedGeneration: {}
            f:reason: {}
            f:status: {}
            f:type: {}
          k:{"type":"WaitingClusterCreate"}:
            .: {}
            f:lastTransitionTime: {}
            f:message: {}
            f:reason: {}
            f:status: {}
            f:type: {}
          k:{"type":"WaitingCreateVrs"}:
            .: {}
            f:lastTransitionTime: {}
            f:message: {}
            f:reason: {}
            f:status: {}
            f:type: {}
    manager: crossplane
    operation: Update
    subresource: status
    time: "2026-01-01T00:00:00Z"
  name: demo
  namespace: default
  resourceVersion: "18"
  uid: b54cda26-0000-4000-8000-000000000006
spec:
  crossplane:
    compositionRef:
      name: valdoperatorreleases.vald.vdaas.org
    compositionRevisionRef:
      name: valdoperatorreleases.vald.vdaas.org-0000001
    resourceRefs:
    - apiVersion: kubernetes.m.crossplane.io/v1alpha1
      kind: Object
      name: default-blue
  infrastructure:
  - active: true
    clusters:
    - id: eks-blue
      name: blue
    nodePools:
      general:
        machineResource:
          cpu: "4"
          memory: 16Gi
          name: ""
        name: ""
        replicas: 3
    role: blue
    type: eks
  - active: false
    clusters:
    - id: ""
      name: green
    nodePools:
      general:
        machineResource:
          cpu: "4"
          memory: 16Gi
          name: ""
        name: ""
        replicas: 3
    role: green
    type: eks
  vectorEngine:
    name: demo
    vald:
      agent:
        ngt:
          creationEdgeSize: 20
          dimension: 768
          distanceType: l2
          objectType: float
          searchEdgeSize: 10
      defaults: {}
      discoverer:
        kind: DaemonSet
      gateway:
        indexReplica: 1
      indexer:
        concurrency: 1
        indexDuration: 1h
        indexSchedule: '* * * * *'
        indexSuspend: false
        manager: true
        saveDuration: 1h
        saveSchedule: 0 */3 * * *
        saveSuspend: false
status:
  clusters:
  - active: true
    agents: 6
    cpu: 1200m
    created: false
    id: eks-blue
    memory: 5154M
    name: blue
    release: default-blue
    role: blue
  - active: false
    agents: 6
    cpu: 1200m
    created: false
    memory: 5154M
    name: green
    release: default-green
    role: green
  conditions:
  - lastTransitionTime: "2026-01-01T00:00:00Z"
    observedGeneration: 4
    reason: WatchCircuitClosed
    status: "True"
    type: Responsive
  - lastTransitionTime: "2026-01-01T00:00:00Z"
    message: Waiting for Cluster Creation.
    reason: Succeeded
    status: "True"
    type: WaitingClusterCreate
  - lastTransitionTime: "2026-01-01T00:00:00Z"
    message: 'Waiting for VRS creation. Not yet in their clusters, see the Objects:
      default-blue'
    reason: Progressing
    status: Unknown
    type: WaitingCreateVrs
  - lastTransitionTime: "2026-01-01T00:00:00Z"
    observedGeneration: 4
    reason: ReconcileSuccess
    status: "True"
    type: Synced
  - lastTransitionTime: "2026-01-01T00:00:00Z"
    observedGeneration: 4
    reason: Creating
    status: "False"
    type: Ready
  managedGeneration: 3
  observedGeneration: 4
  phase: WaitingCreateVrs
  progress:
    completed: 1
    total: 3
  specHash: fecc9f89512aac7283ff514feee91e37
---
apiVersion: v1
count: 40
firstTimestamp: "2026-01-01T00:00:00Z"
involvedObject:
  kind: ValdOperatorRelease
  name: demo
  namespace: default
  uid: b54cda26-0000-4000-8000-000000000006
kind: Event
lastTimestamp: "2026-01-01T00:02:59Z"
message: Composed resource "delivery-blue" is not yet ready
metadata:
  name: demo.0000
  namespace: default
reason: ComposeResources
type: Normal
---
apiVersion: apiextensions.crossplane.io/v1
kind: CompositionRevision
metadata:
  name: valdoperatorreleases.vald.vdaas.org-0000001
spec:
  compositeTypeRef:
    apiVersion: vald.vdaas.org/v1
    kind: ValdOperatorRelease
  mode: Pipeline
  pipeline:
  - functionRef:
      name: function-chroma
    input:
      apiVersion: chroma.fn.crossplane.io/v1beta1
      kind: Input
      vald:
        delivery: Objects
    step: chroma
---
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata:
  name: function-chroma
spec:
  package: registry.example.org/function-chroma:v0.1.0
  runtimeConfigRef:
    name: default
status:
  conditions:
  - reason: ActivePackageRevision
    status: "True"
    type: Installed
  - reason: HealthyPackageRevision
    status: "True"
    type: Healthy
  currentRevision: function-chroma-abc
---
apiVersion: pkg.crossplane.io/v1
kind: FunctionRevision
metadata:
  name: function-chroma-abc
status:
  conditions:
  - reason: HealthyPackageRevision
    status: "True"
    type: RevisionHealthy
  - reason: HealthyPackageRevision
    status: "True"
    type: RuntimeHealthy
