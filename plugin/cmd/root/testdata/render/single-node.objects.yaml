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
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: demo
    crossplane.io/composite: demo
  name: demo-config
  namespace: default
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    crossplane.io/composition-resource-name: network-policy
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: demo
    crossplane.io/composite: demo
  name: demo-access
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
          chroma.chromadotnet.org/chroma: demo
    ports:
    - port: 8003
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/component: server
      chroma.chromadotnet.org/chroma: demo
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
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: demo
    crossplane.io/composite: demo
  name: demo-pvc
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
          app.kubernetes.io/instance: demo
          app.kubernetes.io/managed-by: chroma-operator
          app.kubernetes.io/name: chroma
          chroma.chromadotnet.org/chroma: demo
        name: demo-1
        namespace: default
        uid: 6a99b44c-0000-4000-8000-00000000000c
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
    chroma.chromadotnet.org/reconcile-request: "42"
    crossplane.io/composition-resource-name: version-record
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: demo
    crossplane.io/composite: demo
  name: demo-version-record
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
          chroma.chromadotnet.org/data-record: 6a99b44c-0000-4000-8000-00000000000c/3
          chroma.chromadotnet.org/data-schema: "1"
          chroma.chromadotnet.org/data-version: 1.5.9
          chroma.chromadotnet.org/data-version-unknown: ""
          chroma.chromadotnet.org/data-versions: chroma=1.5.9
          chroma.chromadotnet.org/recovery-image: docker.io/chromadb/chroma:1.5.9
        name: demo-1
        namespace: default
        uid: 6a99b44c-0000-4000-8000-00000000000c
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
    chroma.chromadotnet.org/data-before: '{"dataRecord":"6a99b44c-0000-4000-8000-00000000000c/0","dataSchema":1}'
    chroma.chromadotnet.org/needs-data: "true"
    chroma.chromadotnet.org/user-hash: 9710cf9f3ef55dba
    chroma.chromadotnet.org/wanted-agent: ghcr.io/function-chroma/function-chroma:v0.1.0
    chroma.chromadotnet.org/wanted-image: docker.io/chromadb/chroma:1.5.9
    chroma.chromadotnet.org/wanted-product: chroma
    crossplane.io/composition-resource-name: pod
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: demo
    crossplane.io/composite: demo
  name: demo-1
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
        memory: 4Gi
      requests:
        cpu: 500m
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
      value: default/demo-1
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
    - --pvc=6a99b44c-0000-4000-8000-00000000000c
    - --version=chroma=1.5.9
    command:
    - /agent
    env:
    - name: CHROMA_VOLUME
      value: default/demo-1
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
        memory: 4Gi
      requests:
        cpu: 500m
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
      claimName: demo-1
  - configMap:
      name: demo-config
    name: config
  - emptyDir: {}
    name: tmp
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    crossplane.io/composition-resource-name: service
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: demo
    crossplane.io/composite: demo
  name: demo-rw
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
    chroma.chromadotnet.org/chroma: demo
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
    chroma.chromadotnet.org/data-record: 6a99b44c-0000-4000-8000-00000000000c/3
    chroma.chromadotnet.org/data-schema: "1"
    chroma.chromadotnet.org/data-version: 1.5.9
    chroma.chromadotnet.org/data-version-unknown: ""
    chroma.chromadotnet.org/data-versions: chroma=1.5.9
    chroma.chromadotnet.org/recovery-image: docker.io/chromadb/chroma:1.5.9
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: chroma-operator
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: demo
  name: demo-1
  namespace: default
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 10Gi
  storageClassName: standard
  volumeMode: Filesystem
