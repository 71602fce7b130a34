---
apiVersion: vald.vdaas.org/v1
kind: ValdOperatorRelease
metadata:
  name: small
  namespace: vald
spec:
  crossplane:
    resourceRefs:
    - apiVersion: vald.vdaas.org/v1
      kind: ValdRelease
      name: vald-kind
status:
  clusters:
  - active: true
    agents: 2
    cpu: 600m
    created: false
    id: kind
    memory: 1289M
    name: kind
    release: vald-kind
    role: only
  conditions:
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: WatchCircuitClosed
    status: "True"
    type: Responsive
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: Waiting for Cluster Creation.
    reason: Succeeded
    status: "True"
    type: WaitingClusterCreate
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: Waiting for VRS creation.
    reason: Progressing
    status: Unknown
    type: WaitingCreateVrs
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: This Vald keeps its data only in memory. An agent that restarts loses
      all its vectors. Set spec.vectorEngine.vald.agent.persistentVolume.enabled before
      you create a Vald.
    reason: OnlyInMemory
    status: "False"
    type: VectorsSaved
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: ReconcileSuccess
    status: "True"
    type: Synced
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: Creating
    status: "False"
    type: Ready
  phase: WaitingCreateVrs
  progress:
    completed: 1
    total: 3
  specHash: 2758dec8679ec3d7779dea052e4039ba
---
apiVersion: vald.vdaas.org/v1
kind: ValdRelease
metadata:
  annotations:
    crossplane.io/composition-resource-name: valdrelease-kind
  labels:
    app.kubernetes.io/managed-by: vald.vdaas.org
    crossplane.io/composite: small
    managed-generation: "0"
    role: only
    type: kind
    vald.vdaas.org/managed-resource: ValdRelease
  name: vald-kind
  namespace: vald
  ownerReferences:
  - apiVersion: vald.vdaas.org/v1
    blockOwnerDeletion: true
    controller: true
    kind: ValdOperatorRelease
    name: small
    uid: 9f102ed5-4ee4-5a9d-84af-bc73747e223d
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
    maxReplicas: 2
    minReplicas: 2
    ngt:
      auto_index_check_duration: -1h
      auto_index_duration_limit: -1h
      auto_save_index_duration: -1h
      bulk_insert_chunk_size: 10
      creation_edge_size: 20
      dimension: 128
      distance_type: l2
      enable_in_memory_mode: true
      object_type: float
      search_edge_size: 10
    nodeSelector:
      namespace: vald
      type: general
    podManagementPolicy: Parallel
    resources:
      limits:
        cpu: 1200m
      requests:
        cpu: 600m
        memory: 1289M
    rollingUpdate:
      maxSurge: "1"
      maxUnavailable: "1"
    terminationGracePeriodSeconds: 2400
    tolerations:
    - effect: NoSchedule
      key: namespace
      operator: Equal
      value: vald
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
      name: vald
    clusterRoleBinding:
      name: vald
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
      namespace: vald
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
      value: vald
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
      maxReplicas: 4
      minReplicas: 1
      nodeSelector:
        namespace: vald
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
        value: vald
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
        namespace: vald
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
        value: vald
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
---
apiVersion: render.crossplane.io/v1beta1
kind: Result
message: 'Successfully selected composition: valdoperatorreleases.vald.vdaas.org'
reason: SelectComposition
severity: Normal
---
apiVersion: render.crossplane.io/v1beta1
kind: Result
message: Composed resource "valdrelease-kind" is not yet ready
reason: ComposeResources
severity: Normal
