apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    crossplane.io/composition-resource-name: access-osaka
  labels:
    crossplane.io/composite: search
    vald.vdaas.org/managed-resource: NetworkPolicy
    vald.vdaas.org/operator-release: search
  name: access-vald-osaka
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
    matchLabels:
      app.kubernetes.io/instance: vald-osaka
      app.kubernetes.io/name: vald
  policyTypes:
  - Ingress
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    crossplane.io/composition-resource-name: access-taiwan
  labels:
    crossplane.io/composite: search
    vald.vdaas.org/managed-resource: NetworkPolicy
    vald.vdaas.org/operator-release: search
  name: access-vald-taiwan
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
    matchLabels:
      app.kubernetes.io/instance: vald-taiwan
      app.kubernetes.io/name: vald
  policyTypes:
  - Ingress
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    crossplane.io/composition-resource-name: access-tokyo
  labels:
    crossplane.io/composite: search
    vald.vdaas.org/managed-resource: NetworkPolicy
    vald.vdaas.org/operator-release: search
  name: access-vald-tokyo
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
    matchLabels:
      app.kubernetes.io/instance: vald-tokyo
      app.kubernetes.io/name: vald
  policyTypes:
  - Ingress
---
apiVersion: vald.vdaas.org/v1
kind: ValdRelease
metadata:
  annotations:
    crossplane.io/composition-resource-name: valdrelease-osaka
    vald.vdaas.org/defaults: Safe
  labels:
    app.kubernetes.io/managed-by: vald.vdaas.org
    crossplane.io/composite: search
    managed-generation: "2"
    role: hot
    type: gke
    vald.vdaas.org/managed-resource: ValdRelease
  name: vald-osaka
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
    maxReplicas: 24
    minReplicas: 24
    ngt:
      auto_index_check_duration: -1h
      auto_index_duration_limit: -1h
      auto_save_index_duration: -1h
      bulk_insert_chunk_size: 10
      creation_edge_size: 50
      dimension: 768
      distance_type: cos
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
      size: 44Gi
      storageClass: ""
    podManagementPolicy: Parallel
    resources:
      limits:
        cpu: 4800m
      requests:
        cpu: 2400m
        memory: 18684M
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
    kind: Deployment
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
      maxReplicas: 48
      minReplicas: 12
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
        concurrency: 1
        enabled: true
        image:
          pullPolicy: IfNotPresent
        nodeSelector:
          namespace: vald
          type: general
        schedule: '*/10 * * * *'
        suspend: false
        tolerations:
        - effect: NoSchedule
          key: namespace
          operator: Equal
          value: vald
        - key: type
          operator: Equal
          value: general
      enabled: false
      image:
        pullPolicy: IfNotPresent
      logging:
        format: raw
        level: warn
        logger: glg
      nodeSelector:
        namespace: vald
        type: general
      saver:
        enabled: true
        image:
          pullPolicy: IfNotPresent
        nodeSelector:
          namespace: vald
          type: general
        schedule: 0 */3 * * *
        suspend: false
        tolerations:
        - effect: NoSchedule
          key: namespace
          operator: Equal
          value: vald
        - key: type
          operator: Equal
          value: general
      tolerations:
      - effect: NoSchedule
        key: namespace
        operator: Equal
        value: vald
      - key: type
        operator: Equal
        value: general
---
apiVersion: vald.vdaas.org/v1
kind: ValdRelease
metadata:
  annotations:
    crossplane.io/composition-resource-name: valdrelease-taiwan
    vald.vdaas.org/defaults: Safe
  labels:
    app.kubernetes.io/managed-by: vald.vdaas.org
    crossplane.io/composite: search
    managed-generation: "2"
    role: standby
    type: gke
    vald.vdaas.org/managed-resource: ValdRelease
  name: vald-taiwan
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
    maxReplicas: 12
    minReplicas: 12
    ngt:
      auto_index_check_duration: -1h
      auto_index_duration_limit: -1h
      auto_save_index_duration: -1h
      bulk_insert_chunk_size: 10
      creation_edge_size: 50
      dimension: 768
      distance_type: cos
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
      size: 44Gi
      storageClass: ""
    podManagementPolicy: Parallel
    resources:
      limits:
        cpu: 4800m
      requests:
        cpu: 2400m
        memory: 18684M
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
    kind: Deployment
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
        concurrency: 1
        enabled: true
        image:
          pullPolicy: IfNotPresent
        nodeSelector:
          namespace: vald
          type: general
        schedule: '*/10 * * * *'
        suspend: false
        tolerations:
        - effect: NoSchedule
          key: namespace
          operator: Equal
          value: vald
        - key: type
          operator: Equal
          value: general
      enabled: false
      image:
        pullPolicy: IfNotPresent
      logging:
        format: raw
        level: warn
        logger: glg
      nodeSelector:
        namespace: vald
        type: general
      saver:
        enabled: true
        image:
          pullPolicy: IfNotPresent
        nodeSelector:
          namespace: vald
          type: general
        schedule: 0 */3 * * *
        suspend: false
        tolerations:
        - effect: NoSchedule
          key: namespace
          operator: Equal
          value: vald
        - key: type
          operator: Equal
          value: general
      tolerations:
      - effect: NoSchedule
        key: namespace
        operator: Equal
        value: vald
      - key: type
        operator: Equal
        value: general
---
apiVersion: vald.vdaas.org/v1
kind: ValdRelease
metadata:
  annotations:
    crossplane.io/composition-resource-name: valdrelease-tokyo
    vald.vdaas.org/defaults: Safe
  labels:
    app.kubernetes.io/managed-by: vald.vdaas.org
    crossplane.io/composite: search
    managed-generation: "2"
    role: hot
    type: gke
    vald.vdaas.org/managed-resource: ValdRelease
  name: vald-tokyo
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
    maxReplicas: 24
    minReplicas: 24
    ngt:
      auto_index_check_duration: -1h
      auto_index_duration_limit: -1h
      auto_save_index_duration: -1h
      bulk_insert_chunk_size: 10
      creation_edge_size: 50
      dimension: 768
      distance_type: cos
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
      size: 44Gi
      storageClass: ""
    podManagementPolicy: Parallel
    resources:
      limits:
        cpu: 4800m
      requests:
        cpu: 2400m
        memory: 18684M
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
    kind: Deployment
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
      maxReplicas: 48
      minReplicas: 12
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
        concurrency: 1
        enabled: true
        image:
          pullPolicy: IfNotPresent
        nodeSelector:
          namespace: vald
          type: general
        schedule: '*/10 * * * *'
        suspend: false
        tolerations:
        - effect: NoSchedule
          key: namespace
          operator: Equal
          value: vald
        - key: type
          operator: Equal
          value: general
      enabled: false
      image:
        pullPolicy: IfNotPresent
      logging:
        format: raw
        level: warn
        logger: glg
      nodeSelector:
        namespace: vald
        type: general
      saver:
        enabled: true
        image:
          pullPolicy: IfNotPresent
        nodeSelector:
          namespace: vald
          type: general
        schedule: 0 */3 * * *
        suspend: false
        tolerations:
        - effect: NoSchedule
          key: namespace
          operator: Equal
          value: vald
        - key: type
          operator: Equal
          value: general
      tolerations:
      - effect: NoSchedule
        key: namespace
        operator: Equal
        value: vald
      - key: type
        operator: Equal
        value: general
