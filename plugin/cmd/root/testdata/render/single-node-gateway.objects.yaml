apiVersion: v1
data:
  config.yaml: |
    persist_path: /data
    port: 8000
    stdout_tracing: true
kind: ConfigMap
metadata:
  annotations:
    crossplane.io/composition-resource-name: config
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: patient
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: patient
    crossplane.io/composite: patient
  name: patient-config
  namespace: default
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    crossplane.io/composition-resource-name: gateway
  labels:
    app.kubernetes.io/component: gateway
    app.kubernetes.io/instance: patient
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: patient
    crossplane.io/composite: patient
  name: patient-gateway
  namespace: default
spec:
  replicas: 2
  revisionHistoryLimit: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: gateway
      chroma.chromadotnet.org/chroma: patient
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
    type: RollingUpdate
  template:
    metadata:
      labels:
        app.kubernetes.io/component: gateway
        app.kubernetes.io/instance: patient
        app.kubernetes.io/managed-by: function-chroma
        app.kubernetes.io/name: chroma
        chroma.chromadotnet.org/chroma: patient
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: gateway
                  chroma.chromadotnet.org/chroma: patient
              topologyKey: topology.kubernetes.io/zone
            weight: 100
      automountServiceAccountToken: false
      containers:
      - args:
        - gateway
        - --server=http://patient-server.default.svc:8000
        - --hold-timeout=1m0s
        command:
        - /agent
        image: ghcr.io/function-chroma/function-chroma:v0.1.0
        livenessProbe:
          failureThreshold: 6
          periodSeconds: 10
          tcpSocket:
            port: agent
          timeoutSeconds: 5
        name: gateway
        ports:
        - containerPort: 8000
          name: http
          protocol: TCP
        - containerPort: 8001
          name: agent
          protocol: TCP
        - containerPort: 8004
          name: hibernated
          protocol: TCP
        readinessProbe:
          failureThreshold: 5
          httpGet:
            path: /ready
            port: agent
          periodSeconds: 2
          timeoutSeconds: 5
        resources:
          limits:
            memory: 256Mi
          requests:
            cpu: 50m
            memory: 64Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
      enableServiceLinks: false
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 120
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: gateway
            chroma.chromadotnet.org/chroma: patient
        matchLabelKeys:
        - pod-template-hash
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    crossplane.io/composition-resource-name: network-policy
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: patient
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: patient
    crossplane.io/composite: patient
  name: patient-access
  namespace: default
spec:
  ingress:
  - from:
    - podSelector: {}
    ports:
    - port: 8000
      protocol: TCP
    - endPort: 7999
      port: 1
      protocol: TCP
    - endPort: 65535
      port: 8004
      protocol: TCP
  - ports:
    - port: 8001
      protocol: TCP
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: backup
          chroma.chromadotnet.org/chroma: patient
    ports:
    - port: 8003
      protocol: TCP
  podSelector:
    matchExpressions:
    - key: app.kubernetes.io/component
      operator: In
      values:
      - server
      - gateway
    matchLabels:
      chroma.chromadotnet.org/chroma: patient
  policyTypes:
  - Ingress
---
apiVersion: kubernetes.m.crossplane.io/v1alpha1
kind: Object
metadata:
  annotations:
    crossplane.io/composition-resource-name: pvc
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: patient
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: patient
    crossplane.io/composite: patient
  name: patient-pvc
  namespace: default
spec:
  forProvider:
    manifest:
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        annotations:
          argocd.argoproj.io/compare-options: IgnoreExtraneous
          argocd.argoproj.io/sync-options: Prune=false,Delete=false
          chroma.chromadotnet.org/closed-by-default: "true"
          chroma.chromadotnet.org/created-for: 538453d7-0000-4000-8000-000000000007/2026-01-01T00:00:00Z
        labels:
          app.kubernetes.io/component: server
          app.kubernetes.io/instance: patient
          app.kubernetes.io/managed-by: chroma-operator
          app.kubernetes.io/name: chroma
          chroma.chromadotnet.org/chroma: patient
        name: patient-1
        namespace: default
        uid: 08d12dfd-0000-4000-8000-00000000000d
      spec:
        accessModes:
        - ReadWriteOnce
        resources:
          requests:
            storage: 10Gi
        storageClassName: standard
  managementPolicies:
  - Observe
  - Create
  - Update
  providerConfigRef:
    kind: ClusterProviderConfig
    name: default
---
apiVersion: kubernetes.m.crossplane.io/v1alpha1
kind: Object
metadata:
  annotations:
    chroma.chromadotnet.org/reconcile-request: "45"
    crossplane.io/composition-resource-name: version-record
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: patient
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: patient
    crossplane.io/composite: patient
  name: patient-version-record
  namespace: default
spec:
  forProvider:
    manifest:
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        annotations:
          chroma.chromadotnet.org/data-ahead: ""
          chroma.chromadotnet.org/data-incidents-settled: ""
          chroma.chromadotnet.org/data-product: chroma
          chroma.chromadotnet.org/data-ready: chroma=1.5.9
          chroma.chromadotnet.org/data-record: 08d12dfd-0000-4000-8000-00000000000d/3
          chroma.chromadotnet.org/data-schema: "1"
          chroma.chromadotnet.org/data-version: 1.5.9
          chroma.chromadotnet.org/data-version-unknown: ""
          chroma.chromadotnet.org/data-versions: chroma=1.5.9
          chroma.chromadotnet.org/recovery-image: docker.io/chromadb/chroma:1.5.9
        name: patient-1
        namespace: default
        uid: 08d12dfd-0000-4000-8000-00000000000d
  managementPolicies:
  - Observe
  - Create
  - Update
  providerConfigRef:
    kind: ClusterProviderConfig
    name: default
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    chroma.chromadotnet.org/config: |
      persist_path: /data
      port: 8000
      stdout_tracing: true
    chroma.chromadotnet.org/data-before: '{"dataRecord":"08d12dfd-0000-4000-8000-00000000000d/0","dataSchema":1}'
    chroma.chromadotnet.org/needs-data: "true"
    chroma.chromadotnet.org/user-hash: 912267bfaa0f3ba3
    chroma.chromadotnet.org/wanted-agent: ghcr.io/function-chroma/function-chroma:v0.1.0
    chroma.chromadotnet.org/wanted-image: docker.io/chromadb/chroma:1.5.9
    chroma.chromadotnet.org/wanted-product: chroma
    crossplane.io/composition-resource-name: pod
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: patient
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: patient
    crossplane.io/composite: patient
  name: patient-1
  namespace: default
spec:
  automountServiceAccountToken: false
  containers:
  - args:
    - run
    - /config.yaml
    env:
    - name: CHROMA_LISTEN_ADDRESS
      value: 127.0.0.1
    - name: CHROMA_PORT
      value: "8002"
    image: docker.io/chromadb/chroma:1.5.9
    imagePullPolicy: IfNotPresent
    name: chroma
    ports:
    - containerPort: 8000
      name: http
      protocol: TCP
    readinessProbe:
      failureThreshold: 3
      httpGet:
        path: /api/v2/heartbeat
        port: http
      periodSeconds: 5
      timeoutSeconds: 5
    resources:
      limits:
        memory: 2Gi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    startupProbe:
      failureThreshold: 2147483647
      httpGet:
        path: /api/v2/heartbeat
        port: http
      periodSeconds: 1
      timeoutSeconds: 5
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
    volumeMounts:
    - mountPath: /data
      name: data
    - mountPath: /config.yaml
      name: config
      readOnly: true
      subPath: config.yaml
    - mountPath: /tmp
      name: tmp
  - args:
    - watch
    - --folder=/data
    - --server=http://127.0.0.1:8002
    command:
    - /agent
    env:
    - name: CHROMA_VOLUME
      value: default/patient-1
    - name: CHROMA_MEMORY_LIMIT
      valueFrom:
        resourceFieldRef:
          containerName: chroma
          divisor: "1"
          resource: limits.memory
    - name: CHROMA_NODE_STORAGE
      valueFrom:
        resourceFieldRef:
          containerName: watch
          divisor: "1"
          resource: limits.ephemeral-storage
    image: ghcr.io/function-chroma/function-chroma:v0.1.0
    imagePullPolicy: IfNotPresent
    name: watch
    ports:
    - containerPort: 8001
      name: agent
      protocol: TCP
    resources:
      limits:
        cpu: "1"
        memory: 256Mi
      requests:
        cpu: 100m
        memory: 64Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    startupProbe:
      failureThreshold: 2147483647
      periodSeconds: 1
      tcpSocket:
        port: 8000
      timeoutSeconds: 5
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
    volumeMounts:
    - mountPath: /data
      name: data
    - mountPath: /tmp
      name: tmp
  - args:
    - report
    command:
    - /agent
    image: ghcr.io/function-chroma/function-chroma:v0.1.0
    imagePullPolicy: IfNotPresent
    name: report
    resources:
      limits:
        cpu: 50m
        memory: 32Mi
      requests:
        cpu: 50m
        memory: 32Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
    volumeMounts:
    - mountPath: /tmp
      name: tmp
  dnsPolicy: ClusterFirst
  enableServiceLinks: false
  initContainers:
  - args:
    - prepare
    - --folder=/data
    - --pvc=08d12dfd-0000-4000-8000-00000000000d
    - --version=chroma=1.5.9
    command:
    - /agent
    env:
    - name: CHROMA_VOLUME
      value: default/patient-1
    - name: CHROMA_MEMORY_LIMIT
      valueFrom:
        resourceFieldRef:
          containerName: chroma
          divisor: "1"
          resource: limits.memory
    - name: CHROMA_NODE_STORAGE
      valueFrom:
        resourceFieldRef:
          containerName: watch
          divisor: "1"
          resource: limits.ephemeral-storage
    - name: CHROMA_NEEDS_DATA
      valueFrom:
        fieldRef:
          apiVersion: v1
          fieldPath: metadata.annotations['chroma.chromadotnet.org/needs-data']
    image: ghcr.io/function-chroma/function-chroma:v0.1.0
    name: prepare
    resources:
      limits:
        memory: 2Gi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    volumeMounts:
    - mountPath: /data
      name: data
    - mountPath: /tmp
      name: tmp
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext:
    fsGroup: 1000
    fsGroupChangePolicy: OnRootMismatch
    runAsGroup: 1000
    runAsNonRoot: true
    runAsUser: 1000
    seccompProfile:
      type: RuntimeDefault
  shareProcessNamespace: true
  terminationGracePeriodSeconds: 30
  tolerations:
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
    tolerationSeconds: 300
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
    tolerationSeconds: 300
  volumes:
  - name: data
    persistentVolumeClaim:
      claimName: patient-1
  - configMap:
      name: patient-config
    name: config
  - emptyDir: {}
    name: tmp
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  annotations:
    crossplane.io/composition-resource-name: gateway-budget
  labels:
    app.kubernetes.io/component: gateway
    app.kubernetes.io/instance: patient
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: patient
    crossplane.io/composite: patient
  name: patient-gateway
  namespace: default
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: gateway
      chroma.chromadotnet.org/chroma: patient
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    crossplane.io/composition-resource-name: service
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: patient
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: patient
    crossplane.io/composite: patient
  name: patient-rw
  namespace: default
spec:
  internalTrafficPolicy: Cluster
  ports:
  - name: http
    port: 8000
    protocol: TCP
    targetPort: http
  selector:
    app.kubernetes.io/component: gateway
    chroma.chromadotnet.org/chroma: patient
  sessionAffinity: None
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    crossplane.io/composition-resource-name: server-service
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: patient
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: patient
    crossplane.io/composite: patient
  name: patient-server
  namespace: default
spec:
  internalTrafficPolicy: Cluster
  ports:
  - name: http
    port: 8000
    protocol: TCP
    targetPort: http
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: server
    chroma.chromadotnet.org/chroma: patient
  sessionAffinity: None
  type: ClusterIP
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    chroma.chromadotnet.org/closed-by-default: "true"
    chroma.chromadotnet.org/created-for: 538453d7-0000-4000-8000-000000000007/2026-01-01T00:00:00Z
    chroma.chromadotnet.org/data-ahead: ""
    chroma.chromadotnet.org/data-incidents-settled: ""
    chroma.chromadotnet.org/data-product: chroma
    chroma.chromadotnet.org/data-ready: chroma=1.5.9
    chroma.chromadotnet.org/data-record: 08d12dfd-0000-4000-8000-00000000000d/3
    chroma.chromadotnet.org/data-schema: "1"
    chroma.chromadotnet.org/data-version: 1.5.9
    chroma.chromadotnet.org/data-version-unknown: ""
    chroma.chromadotnet.org/data-versions: chroma=1.5.9
    chroma.chromadotnet.org/recovery-image: docker.io/chromadb/chroma:1.5.9
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: patient
    app.kubernetes.io/managed-by: chroma-operator
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: patient
  name: patient-1
  namespace: default
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 10Gi
  storageClassName: standard
  volumeMode: Filesystem
