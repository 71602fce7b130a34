apiVersion: v1
data:
  config.yaml: |
    cors_allow_origins:
    - https://app.example.com
    - http://localhost:3000
    max_payload_size_bytes: 104857600
    persist_path: /data
    port: 8000
    stdout_tracing: true
kind: ConfigMap
metadata:
  annotations:
    crossplane.io/composition-resource-name: config
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: search
    crossplane.io/composite: search
  name: search-config
  namespace: default
---
apiVersion: kubernetes.m.crossplane.io/v1alpha1
kind: Object
metadata:
  annotations:
    crossplane.io/composition-resource-name: pvc
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: search
    crossplane.io/composite: search
  name: search-pvc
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
          chroma.chromadotnet.org/created-for: 2e2ac0ea-0000-4000-8000-00000000000a/2026-01-01T00:00:00Z
        labels:
          app.kubernetes.io/component: server
          app.kubernetes.io/instance: search
          app.kubernetes.io/managed-by: chroma-operator
          app.kubernetes.io/name: chroma
          chroma.chromadotnet.org/chroma: search
        name: search-1
        namespace: default
        uid: a708a7ae-0000-4000-8000-00000000000e
      spec:
        accessModes:
        - ReadWriteOnce
        resources:
          requests:
            storage: 50Gi
        storageClassName: fast-ssd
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
    chroma.chromadotnet.org/reconcile-request: "44"
    crossplane.io/composition-resource-name: version-record
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: search
    crossplane.io/composite: search
  name: search-version-record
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
          chroma.chromadotnet.org/data-record: a708a7ae-0000-4000-8000-00000000000e/3
          chroma.chromadotnet.org/data-schema: "1"
          chroma.chromadotnet.org/data-version: 1.5.9
          chroma.chromadotnet.org/data-version-unknown: ""
          chroma.chromadotnet.org/data-versions: chroma=1.5.9
          chroma.chromadotnet.org/recovery-image: docker.io/chromadb/chroma:1.5.9
        name: search-1
        namespace: default
        uid: a708a7ae-0000-4000-8000-00000000000e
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
      cors_allow_origins:
      - https://app.example.com
      - http://localhost:3000
      max_payload_size_bytes: 104857600
      persist_path: /data
      port: 8000
      stdout_tracing: true
    chroma.chromadotnet.org/data-before: '{"dataRecord":"a708a7ae-0000-4000-8000-00000000000e/0","dataSchema":1}'
    chroma.chromadotnet.org/needs-data: "true"
    chroma.chromadotnet.org/user-hash: 6b4edbd52a912007
    chroma.chromadotnet.org/wanted-agent: ghcr.io/function-chroma/function-chroma:v0.1.0
    chroma.chromadotnet.org/wanted-image: docker.io/chromadb/chroma:1.5.9
    chroma.chromadotnet.org/wanted-product: chroma
    crossplane.io/composition-resource-name: pod
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: search
    crossplane.io/composite: search
  name: search-1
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
        memory: 8Gi
      requests:
        cpu: "1"
        memory: 4Gi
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
    - --tokens=/tokens
    - --limited-tokens=/limited-tokens
    command:
    - /agent
    env:
    - name: CHROMA_VOLUME
      value: default/search-1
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
    - mountPath: /tokens
      name: tokens
      readOnly: true
    - mountPath: /limited-tokens
      name: limited-tokens
      readOnly: true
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
    - --pvc=a708a7ae-0000-4000-8000-00000000000e
    - --version=chroma=1.5.9
    command:
    - /agent
    env:
    - name: CHROMA_VOLUME
      value: default/search-1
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
        memory: 8Gi
      requests:
        cpu: "1"
        memory: 4Gi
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
  nodeSelector:
    kubernetes.io/arch: amd64
  priorityClassName: search-critical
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
  - effect: NoSchedule
    key: dedicated
    operator: Equal
    value: search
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
      claimName: search-1
  - configMap:
      name: search-config
    name: config
  - emptyDir: {}
    name: tmp
  - name: tokens
    secret:
      secretName: search-tokens
  - name: limited-tokens
    secret:
      optional: true
      secretName: search-limited-tokens
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    crossplane.io/composition-resource-name: service
    service.beta.kubernetes.io/aws-load-balancer-scheme: internal
    service.beta.kubernetes.io/aws-load-balancer-type: external
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: search
    crossplane.io/composite: search
  name: search-rw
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
    chroma.chromadotnet.org/chroma: search
  sessionAffinity: None
  type: LoadBalancer
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    chroma.chromadotnet.org/closed-by-default: "true"
    chroma.chromadotnet.org/created-for: 2e2ac0ea-0000-4000-8000-00000000000a/2026-01-01T00:00:00Z
    chroma.chromadotnet.org/data-ahead: ""
    chroma.chromadotnet.org/data-incidents-settled: ""
    chroma.chromadotnet.org/data-product: chroma
    chroma.chromadotnet.org/data-ready: chroma=1.5.9
    chroma.chromadotnet.org/data-record: a708a7ae-0000-4000-8000-00000000000e/3
    chroma.chromadotnet.org/data-schema: "1"
    chroma.chromadotnet.org/data-version: 1.5.9
    chroma.chromadotnet.org/data-version-unknown: ""
    chroma.chromadotnet.org/data-versions: chroma=1.5.9
    chroma.chromadotnet.org/recovery-image: docker.io/chromadb/chroma:1.5.9
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: search
    app.kubernetes.io/managed-by: chroma-operator
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: search
  name: search-1
  namespace: default
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 50Gi
  storageClassName: fast-ssd
  volumeMode: Filesystem
