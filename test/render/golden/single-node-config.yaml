---
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: search
  namespace: default
spec:
  crossplane:
    resourceRefs:
    - apiVersion: kubernetes.m.crossplane.io/v1alpha1
      kind: Object
      name: search-pvc
    - apiVersion: v1
      kind: ConfigMap
      name: search-config
    - apiVersion: v1
      kind: Service
      name: search-rw
status:
  conditions:
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: WatchCircuitClosed
    status: "True"
    type: Responsive
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: provider-kubernetes is creating PVC search-1.
    reason: PVCPending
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
  endpoint: http://search-rw.default.svc:8000
  network:
    audience: Tokens
  nextRestoreID: ae1bf770
  phase: Creating
  pvc: search-1
  pvcDeletionPolicy: Retain
---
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
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: search
    uid: 1cfd71bc-72d0-538a-9e44-7081fd4f21c2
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
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: search
    uid: 1cfd71bc-72d0-538a-9e44-7081fd4f21c2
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
          chroma.chromadotnet.org/created-for: 1cfd71bc-72d0-538a-9e44-7081fd4f21c2/0001-01-01T00:00:00Z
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
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: search
    uid: 1cfd71bc-72d0-538a-9e44-7081fd4f21c2
spec:
  ports:
  - name: http
    port: 8000
    protocol: TCP
    targetPort: http
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: server
    chroma.chromadotnet.org/chroma: search
  type: LoadBalancer
---
apiVersion: render.crossplane.io/v1beta1
kind: Result
message: 'Successfully selected composition: chromas.chroma.chromadotnet.org'
reason: SelectComposition
severity: Normal
---
apiVersion: render.crossplane.io/v1beta1
kind: Result
message: 'Pipeline step "chroma": provider-kubernetes is creating PVC search-1.'
reason: PVCPending
severity: Normal
---
apiVersion: render.crossplane.io/v1beta1
kind: Result
message: Composed resource "pvc" is not yet ready
reason: ComposeResources
severity: Normal
