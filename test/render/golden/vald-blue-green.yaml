---
apiVersion: vald.vdaas.org/v1
kind: ValdOperatorRelease
metadata:
  name: blue
  namespace: vald
spec:
  crossplane:
    resourceRefs:
    - apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      name: access-vald-blue
    - apiVersion: vald.vdaas.org/v1
      kind: ValdRelease
      name: vald-blue
status:
  clusters:
  - active: true
    agents: 12
    cpu: 2400m
    created: false
    id: eks-blue
    memory: 10308M
    name: blue
    release: vald-blue
    role: blue
    volume: 25Gi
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
    message: The agents index new vectors every 20s, and save indexed vectors every
      1m. A crash loses the rest.
    reason: SavedRegularly
    status: "True"
    type: VectorsSaved
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: ReconcileSuccess
    status: "True"
    type: Synced
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: Creating
    status: "False"
    type: Ready
  nextRestoreID: a8e441af
  phase: WaitingCreateVrs
  progress:
    completed: 1
    total: 3
  specHash: 81a98c1b0ed3f0750a0ef4ea60ef9969
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    crossplane.io/composition-resource-name: access-blue
  labels:
    crossplane.io/composite: blue
    vald.vdaas.org/managed-resource: NetworkPolicy
    vald.vdaas.org/operator-release: blue
  name: access-vald-blue
  namespace: vald
  ownerReferences:
  - apiVersion: vald.vdaas.org/v1
    blockOwnerDeletion: true
    controller: true
    kind: ValdOperatorRelease
    name: blue
    uid: 6de7399e-1243-5b37-a542-569f9bac4b5e
spec:
  ingress:
  - from:
    - podSelector: {}
  podSelector:
    matchExpressions:
    - key: app
      operator: In
      values:
      - vald-agent
      - vald-discoverer
      - vald-manager-index
    matchLabels:
      app.kubernetes.io/instance: vald-blue
      app.kubernetes.io/name: vald
  policyTypes:
  - Ingress
---
apiVersion: vald.vdaas.org/v1
kind: ValdRelease
metadata:
  annotations:
    crossplane.io/composition-resource-name: valdrelease-blue
    vald.vdaas.org/defaults: Safe
  labels:
    app.kubernetes.io/managed-by: vald.vdaas.org
    crossplane.io/composite: blue
    managed-generation: "0"
    role: blue
    type: eks
    vald.vdaas.org/managed-resource: ValdRelease
  name: vald-blue
  namespace: vald
  ownerReferences:
  - apiVersion: vald.vdaas.org/v1
    blockOwnerDeletion: true
    controller: true
    kind: ValdOperatorRelease
    name: blue
    uid: 6de7399e-1243-5b37-a542-569f9bac4b5e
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
    maxReplicas: 12
    minReplicas: 12
    ngt:
      auto_index_check_duration: -1h
      auto_index_duration_limit: -1h
      auto_save_index_duration: -1h
      bulk_insert_chunk_size: 10
      creation_edge_size: 50
      dimension: 768
      distance_type: l2
      enable_copy_on_write: true
      enable_in_memory_mode: false
      index_path: /var/ngt/index
      object_type: float
      search_edge_size: 100
    nodeSelector:
      namespace: vald
      type: agent
    persistentVolume:
      accessMode: ReadWriteOnce
      enabled: true
      size: 25Gi
      storageClass: ""
    podManagementPolicy: Parallel
    resources:
      limits:
        cpu: 4800m
      requests:
        cpu: 2400m
        memory: 10308M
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
      value: agent
    topologySpreadConstraints:
    - labelSelector:
        matchLabels:
          app.kubernetes.io/component: agent
      maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: DoNotSchedule
  defaults:
    image:
      tag: v1.8.1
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
      enabled: false
      name: function-chroma:vald-discoverer
    clusterRoleBinding:
      name: function-chroma:vald-discoverer:vald
    discoverer:
      discovery_duration: 200ms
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
    serviceType: ClusterIP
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
        index_replica: 3
      hpa:
        targetCPUUtilizationPercentage: 80
      image:
        pullPolicy: IfNotPresent
      ingress:
        defaultBackend:
          enabled: false
        enabled: true
        host: blue.vald.example.com
        pathType: Prefix
        servicePort: grpc
      logging:
        format: raw
        level: warn
        logger: glg
      maxReplicas: 24
      minReplicas: 6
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
      serviceType: ClusterIP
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
        auto_index_check_duration: 20s
        auto_index_duration_limit: 1h
        auto_index_length: 1
        auto_save_index_duration_limit: 1m
        auto_save_index_wait_duration: 1m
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
message: Composed resource "valdrelease-blue" is not yet ready
reason: ComposeResources
severity: Normal
