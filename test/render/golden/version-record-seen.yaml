---
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: demo
  namespace: default
spec:
  crossplane:
    resourceRefs:
    - apiVersion: kubernetes.m.crossplane.io/v1alpha1
      kind: Object
      name: demo-pvc
    - apiVersion: kubernetes.m.crossplane.io/v1alpha1
      kind: Object
      name: demo-version-record
    - apiVersion: v1
      kind: ConfigMap
      name: demo-config
    - apiVersion: v1
      kind: Pod
      name: demo-1
    - apiVersion: v1
      kind: Service
      name: demo-rw
status:
  conditions:
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: WatchCircuitClosed
    status: "True"
    type: Responsive
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: Pod demo-1 is starting.
    reason: PodStarting
    status: "False"
    type: ServerReady
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: No change is blocked.
    reason: NotBlocked
    status: "False"
    type: UpgradeBlocked
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: ReconcileSuccess
    status: "True"
    type: Synced
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: Creating
    status: "False"
    type: Ready
  dataAhead:
  - chroma
  dataProduct: chroma
  dataRecord: c2b5f9e0-7a3e-4f7c-bb0d-5e2b1f6d9c03/2
  dataSchema: 1
  dataVersion: 1.5.9
  dataVersions:
    chroma: 1.5.9
  defaultImage: docker.io/chromadb/chroma:1.5.9
  endpoint: http://demo-rw.default.svc:8000
  network:
    audience: UnknownClients
    openByDefault: true
  nextRestoreID: 0a6040e2
  phase: Creating
  pvc: demo-1
  pvcDeletionPolicy: Retain
  pvcUID: c2b5f9e0-7a3e-4f7c-bb0d-5e2b1f6d9c03
  recoveryImage: docker.io/chromadb/chroma:1.5.9
---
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
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: demo
    uid: 319d4ed2-c246-507d-8b0b-c083c0b80491
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    chroma.chromadotnet.org/config: |
      persist_path: /data
      port: 8000
      stdout_tracing: true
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
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: demo
    uid: 319d4ed2-c246-507d-8b0b-c083c0b80491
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
    volumeMounts:
    - mountPath: /tmp
      name: tmp
  enableServiceLinks: false
  initContainers:
  - args:
    - prepare
    - --folder=/data
    - --pvc=c2b5f9e0-7a3e-4f7c-bb0d-5e2b1f6d9c03
    - --version=chroma=1.5.9
    - --known=chroma=1.5.9
    - --last=chroma=1.5.9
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
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: demo
    uid: 319d4ed2-c246-507d-8b0b-c083c0b80491
spec:
  forProvider:
    manifest:
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        annotations:
          argocd.argoproj.io/compare-options: IgnoreExtraneous
          argocd.argoproj.io/sync-options: Prune=false,Delete=false
          chroma.chromadotnet.org/created-for: 319d4ed2-c246-507d-8b0b-c083c0b80491/2026-01-01T10:00:00Z
        labels:
          app.kubernetes.io/component: server
          app.kubernetes.io/instance: demo
          app.kubernetes.io/managed-by: chroma-operator
          app.kubernetes.io/name: chroma
          chroma.chromadotnet.org/chroma: demo
        name: demo-1
        namespace: default
        uid: c2b5f9e0-7a3e-4f7c-bb0d-5e2b1f6d9c03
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
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: demo
    uid: 319d4ed2-c246-507d-8b0b-c083c0b80491
spec:
  ports:
  - name: http
    port: 8000
    protocol: TCP
    targetPort: http
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: server
    chroma.chromadotnet.org/chroma: demo
  type: ClusterIP
---
apiVersion: kubernetes.m.crossplane.io/v1alpha1
kind: Object
metadata:
  annotations:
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
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: demo
    uid: 319d4ed2-c246-507d-8b0b-c083c0b80491
spec:
  forProvider:
    manifest:
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        annotations:
          chroma.chromadotnet.org/data-ahead: chroma
          chroma.chromadotnet.org/data-incidents-settled: ""
          chroma.chromadotnet.org/data-product: chroma
          chroma.chromadotnet.org/data-ready: ""
          chroma.chromadotnet.org/data-record: c2b5f9e0-7a3e-4f7c-bb0d-5e2b1f6d9c03/2
          chroma.chromadotnet.org/data-schema: "1"
          chroma.chromadotnet.org/data-version: 1.5.9
          chroma.chromadotnet.org/data-version-unknown: ""
          chroma.chromadotnet.org/data-versions: chroma=1.5.9
          chroma.chromadotnet.org/recovery-image: docker.io/chromadb/chroma:1.5.9
        name: demo-1
        namespace: default
        uid: c2b5f9e0-7a3e-4f7c-bb0d-5e2b1f6d9c03
  managementPolicies:
  - Observe
  - Create
  - Update
  providerConfigRef:
    kind: ClusterProviderConfig
    name: default
---
apiVersion: render.crossplane.io/v1beta1
kind: Result
message: 'Successfully selected composition: chromas.chroma.chromadotnet.org'
reason: SelectComposition
severity: Normal
---
apiVersion: render.crossplane.io/v1beta1
kind: Result
message: 'Pipeline step "chroma": Pod demo-1 is starting.'
reason: PodStarting
severity: Normal
---
apiVersion: render.crossplane.io/v1beta1
kind: Result
message: Composed resource "pod" is not yet ready
reason: ComposeResources
severity: Normal
