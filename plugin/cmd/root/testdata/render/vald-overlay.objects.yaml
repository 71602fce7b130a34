apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    crossplane.io/composition-resource-name: access-tuned
  labels:
    crossplane.io/composite: tuned
    vald.vdaas.org/managed-resource: NetworkPolicy
    vald.vdaas.org/operator-release: tuned
  name: access-vald-tuned
  namespace: vald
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
      - vald-lb-gateway
      - vald-manager-index
    matchLabels:
      app.kubernetes.io/instance: vald-tuned
      app.kubernetes.io/name: vald
  policyTypes:
  - Ingress
---
apiVersion: vald.vdaas.org/v1
kind: ValdRelease
metadata:
  annotations:
    crossplane.io/composition-resource-name: valdrelease-tuned
    vald.vdaas.org/defaults: Safe
  labels:
    app.kubernetes.io/managed-by: vald.vdaas.org
    crossplane.io/composite: tuned
    managed-generation: "3"
    role: green
    team: search
    type: kind
    vald.vdaas.org/managed-resource: ValdRelease
  name: vald-tuned
  namespace: vald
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
    maxReplicas: 4
    minReplicas: 4
    ngt:
      auto_index_check_duration: -1h
      auto_index_duration_limit: -1h
      auto_save_index_duration: -1h
      bulk_insert_chunk_size: 100
      creation_edge_size: 50
      dimension: 768
      distance_type: l2
      enable_copy_on_write: true
      enable_in_memory_mode: false
      index_path: /var/ngt/index
      object_type: float
      search_edge_size: 100
    nodeSelector:
      kubernetes.io/arch: amd64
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
    topologySpreadConstraints: []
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
    time_zone: UTC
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
        enabled: false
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
          cpu: 500m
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
