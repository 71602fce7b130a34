apiVersion: batch/v1
kind: CronJob
metadata:
  annotations:
    crossplane.io/composition-resource-name: backup
  labels:
    app.kubernetes.io/component: backup
    app.kubernetes.io/managed-by: function-chroma
    crossplane.io/composite: my-vor
    vald.vdaas.org/managed-resource: CronJob
    vald.vdaas.org/operator-release: my-vor
  name: my-vor-vald-backup
  namespace: vald
spec:
  concurrencyPolicy: Forbid
  jobTemplate:
    metadata:
      labels:
        app.kubernetes.io/component: backup
        app.kubernetes.io/managed-by: function-chroma
        vald.vdaas.org/operator-release: my-vor
    spec:
      activeDeadlineSeconds: 86400
      backoffLimit: 2
      template:
        metadata:
          labels:
            app.kubernetes.io/component: backup
            app.kubernetes.io/managed-by: function-chroma
            vald.vdaas.org/operator-release: my-vor
        spec:
          automountServiceAccountToken: false
          containers:
          - args:
            - export
            - --vald-gateway=vald-lb-gateway.vald.svc:8081
            - --vald-agent=vald-agent-0.vald-agent.vald.svc:8081
            - --vald-agent=vald-agent-1.vald-agent.vald.svc:8081
            - --vald-agent=vald-agent-2.vald-agent.vald.svc:8081
            - --vald-agent=vald-agent-3.vald-agent.vald.svc:8081
            - --vald-agent=vald-agent-4.vald-agent.vald.svc:8081
            - --vald-agent=vald-agent-5.vald-agent.vald.svc:8081
            - --vald-agent=vald-agent-6.vald-agent.vald.svc:8081
            - --vald-agent=vald-agent-7.vald-agent.vald.svc:8081
            - --folder=/tmp
            - --uid=8ff34739-0000-4000-8000-000000000009
            - --namespace=vald
            - --name=vald:my-vor
            - --product=vald
            - --image=vdaas/vald-agent-ngt:v1.8.1
            - --keep=daily=7
            - --keep=weekly=4
            command:
            - /agent
            envFrom:
            - secretRef:
                name: products-backup
                optional: true
            image: ghcr.io/function-chroma/function-chroma:v0.1.0
            name: backup
            resources:
              limits:
                cpu: "1"
                memory: 1Gi
              requests:
                cpu: 100m
                memory: 512Mi
            securityContext:
              allowPrivilegeEscalation: false
              capabilities:
                drop:
                - ALL
              readOnlyRootFilesystem: true
            volumeMounts:
            - mountPath: /tmp
              name: tmp
            - mountPath: /repository
              name: repository
              readOnly: true
          enableServiceLinks: false
          nodeSelector:
            namespace: vald
            type: general
          restartPolicy: Never
          securityContext:
            fsGroup: 1000
            fsGroupChangePolicy: OnRootMismatch
            runAsGroup: 1000
            runAsNonRoot: true
            runAsUser: 1000
            seccompProfile:
              type: RuntimeDefault
          tolerations:
          - effect: NoSchedule
            key: namespace
            operator: Equal
            value: vald
          - key: type
            operator: Equal
            value: general
          volumes:
          - emptyDir: {}
            name: tmp
          - name: repository
            secret:
              optional: true
              secretName: products-backup
  schedule: 0 3 * * *
  startingDeadlineSeconds: 86400
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    crossplane.io/composition-resource-name: access-shop
  labels:
    crossplane.io/composite: my-vor
    vald.vdaas.org/managed-resource: NetworkPolicy
    vald.vdaas.org/operator-release: my-vor
  name: access-vald-shop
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
      - vald-manager-index
    matchLabels:
      app.kubernetes.io/instance: vald-shop
      app.kubernetes.io/name: vald
  policyTypes:
  - Ingress
---
apiVersion: vald.vdaas.org/v1
kind: ValdRelease
metadata:
  annotations:
    crossplane.io/composition-resource-name: valdrelease-shop
    vald.vdaas.org/defaults: Safe
  labels:
    app.kubernetes.io/managed-by: vald.vdaas.org
    crossplane.io/composite: my-vor
    managed-generation: "3"
    role: production
    type: on-premises
    vald.vdaas.org/managed-resource: ValdRelease
  name: vald-shop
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
      level: info
      logger: glg
    maxReplicas: 8
    minReplicas: 8
    ngt:
      auto_index_check_duration: -1h
      auto_index_duration_limit: -1h
      auto_save_index_duration: -1h
      bulk_insert_chunk_size: 10
      creation_edge_size: 50
      dimension: 384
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
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 10
    - effect: NoSchedule
      key: namespace
      operator: Exists
    - key: type
      operator: Exists
    topologySpreadConstraints:
    - labelSelector:
        matchLabels:
          app.kubernetes.io/component: agent
      maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: DoNotSchedule
  defaults:
    grpc:
      client:
        backoff:
          retry_count: 2
        call_option:
          wait_for_ready: false
        dial_option:
          backoff_max_delay: 5s
    image:
      tag: v1.8.1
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
      level: info
      logger: glg
    minReplicas: 2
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
        auto_index_check_duration: 20s
        auto_index_duration_limit: 1h
        auto_index_length: 1
        auto_save_index_duration_limit: 1m
        auto_save_index_wait_duration: 1m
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
      - effect: NoExecute
        key: node.kubernetes.io/unreachable
        operator: Exists
        tolerationSeconds: 10
      - effect: NoSchedule
        key: namespace
        operator: Exists
      - key: type
        operator: Exists
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: manager-index
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: DoNotSchedule
