---
apiVersion: vald.vdaas.org/v1
kind: ValdOperatorRelease
metadata:
  name: my-vor
  namespace: vald
spec:
  crossplane:
    resourceRefs:
    - apiVersion: vald.vdaas.org/v1
      kind: ValdRelease
      name: vald-shop
status:
  clusters:
  - active: true
    agents: 8
    cpu: 4800m
    created: false
    id: shop-1
    memory: 20616M
    name: shop
    release: vald-shop
    role: production
    volume: 49Gi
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
    message: The agents index new vectors every 1m, and save indexed vectors every
      10m. A crash loses the rest.
    reason: SavedRegularly
    status: "True"
    type: VectorsSaved
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: 'Backups are not possible: Secret products-backup in spec.backup.repositorySecret
      does not exist. Correct the name, or create the Secret from a file with restic''s
      variables: kubectl create secret generic products-backup -n vald --from-env-file=backup.env'
    reason: BackupNeedsSecret
    status: "False"
    type: BackupReady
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
  specHash: cee4f00e0237924ea2536618011ded73
---
apiVersion: vald.vdaas.org/v1
kind: ValdRelease
metadata:
  annotations:
    crossplane.io/composition-resource-name: valdrelease-shop
  labels:
    app.kubernetes.io/managed-by: vald.vdaas.org
    crossplane.io/composite: my-vor
    managed-generation: "0"
    role: production
    type: on-premises
    vald.vdaas.org/managed-resource: ValdRelease
  name: vald-shop
  namespace: vald
  ownerReferences:
  - apiVersion: vald.vdaas.org/v1
    blockOwnerDeletion: true
    controller: true
    kind: ValdOperatorRelease
    name: my-vor
    uid: 82d8b7b3-9ebc-54b4-95a1-b5eabaa537ce
spec:
  agent:
    hpa:
      enabled: false
    image:
      pullPolicy: IfNotPresent
    kind: StatefulSet
    logging:
      format: raw
      level: info
      logger: glg
    maxReplicas: 8
    minReplicas: 8
    ngt:
      auto_index_check_duration: -1h
      auto_index_duration_limit: -1h
      auto_save_index_duration: -1h
      bulk_insert_chunk_size: 10
      creation_edge_size: 20
      dimension: 384
      distance_type: cos
      enable_copy_on_write: true
      enable_in_memory_mode: false
      index_path: /var/ngt/index
      object_type: float
      search_edge_size: 50
    nodeSelector:
      namespace: vald
      type: agent
    persistentVolume:
      accessMode: ReadWriteOnce
      enabled: true
      size: 49Gi
      storageClass: standard
    podManagementPolicy: Parallel
    resources:
      limits:
        cpu: 9600m
      requests:
        cpu: 4800m
        memory: 20616M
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
      tag: nightly
    logging:
      format: raw
      level: info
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
    image:
      pullPolicy: IfNotPresent
    kind: Deployment
    logging:
      format: raw
      level: info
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
        index_replica: 2
      hpa:
        targetCPUUtilizationPercentage: 80
      image:
        pullPolicy: IfNotPresent
      ingress:
        defaultBackend:
          enabled: false
        enabled: true
        host: products.example.org
        pathType: Prefix
        servicePort: grpc
      logging:
        format: raw
        level: info
        logger: glg
      maxReplicas: 16
      minReplicas: 4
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
        auto_index_check_duration: 1m
        auto_index_duration_limit: 1h
        auto_index_length: 1
        auto_save_index_duration_limit: 10m
        auto_save_index_wait_duration: 10m
        concurrency: 1
      logging:
        format: raw
        level: info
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
message: 'Pipeline step "vald": Backups are not possible: Secret products-backup in
  spec.backup.repositorySecret does not exist. Correct the name, or create the Secret
  from a file with restic''s variables: kubectl create secret generic products-backup
  -n vald --from-env-file=backup.env'
reason: BackupNeedsSecret
severity: Warning
---
apiVersion: render.crossplane.io/v1beta1
kind: Result
message: Composed resource "valdrelease-shop" is not yet ready
reason: ComposeResources
severity: Normal
