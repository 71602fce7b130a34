---
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: protected
  namespace: default
spec:
  crossplane:
    resourceRefs:
    - apiVersion: kubernetes.m.crossplane.io/v1alpha1
      kind: Object
      name: protected-pvc
    - apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      name: protected-access
    - apiVersion: v1
      kind: ConfigMap
      name: protected-config
    - apiVersion: v1
      kind: Secret
      name: protected-issued-tokens
    - apiVersion: v1
      kind: Service
      name: protected-rw
status:
  conditions:
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: WatchCircuitClosed
    status: "True"
    type: Responsive
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: provider-kubernetes is creating PVC protected-1.
    reason: PVCPending
    status: "False"
    type: ServerReady
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: No change is blocked.
    reason: NotBlocked
    status: "False"
    type: UpgradeBlocked
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: Secret protected-issued-tokens is not up to date yet.
    reason: ClientSecretsPending
    status: "False"
    type: ClientsReady
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: ReconcileSuccess
    status: "True"
    type: Synced
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: Creating
    status: "False"
    type: Ready
  endpoint: http://protected-rw.default.svc:8000
  issuedTokensSecret: protected-issued-tokens
  network:
    audience: Pending
  nextRestoreID: 815b397e
  phase: Creating
  pvc: protected-1
  pvcDeletionPolicy: Retain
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
    app.kubernetes.io/instance: protected
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: protected
    crossplane.io/composite: protected
  name: protected-config
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: protected
    uid: 30c0814d-6896-50dd-8af5-6aecb309be23
---
apiVersion: v1
kind: Secret
metadata:
  annotations:
    crossplane.io/composition-resource-name: issued-tokens
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: protected
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: protected
    crossplane.io/composite: protected
  name: protected-issued-tokens
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: protected
    uid: 30c0814d-6896-50dd-8af5-6aecb309be23
  resourceVersion: "1"
type: Opaque
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    crossplane.io/composition-resource-name: network-policy
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: protected
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: protected
    crossplane.io/composite: protected
  name: protected-access
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: protected
    uid: 30c0814d-6896-50dd-8af5-6aecb309be23
spec:
  ingress:
  - from:
    - podSelector:
        matchLabels:
          app: api
    ports:
    - port: 8000
      protocol: TCP
  - ports:
    - port: 8001
      protocol: TCP
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: backup
          chroma.chromadotnet.org/chroma: protected
    ports:
    - port: 8003
      protocol: TCP
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: transfer
          app.kubernetes.io/managed-by: function-chroma
    ports:
    - port: 8000
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/component: server
      chroma.chromadotnet.org/chroma: protected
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
    app.kubernetes.io/instance: protected
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: protected
    crossplane.io/composite: protected
  name: protected-pvc
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: protected
    uid: 30c0814d-6896-50dd-8af5-6aecb309be23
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
          chroma.chromadotnet.org/created-for: 30c0814d-6896-50dd-8af5-6aecb309be23/0001-01-01T00:00:00Z
        labels:
          app.kubernetes.io/component: server
          app.kubernetes.io/instance: protected
          app.kubernetes.io/managed-by: chroma-operator
          app.kubernetes.io/name: chroma
          chroma.chromadotnet.org/chroma: protected
        name: protected-1
        namespace: default
      spec:
        accessModes:
        - ReadWriteOnce
        resources:
          requests:
            storage: 10Gi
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
    app.kubernetes.io/instance: protected
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: protected
    crossplane.io/composite: protected
  name: protected-rw
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: protected
    uid: 30c0814d-6896-50dd-8af5-6aecb309be23
spec:
  ports:
  - name: http
    port: 8000
    protocol: TCP
    targetPort: http
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: server
    chroma.chromadotnet.org/chroma: protected
  type: ClusterIP
---
apiVersion: render.crossplane.io/v1beta1
kind: Result
message: 'Successfully selected composition: chromas.chroma.chromadotnet.org'
reason: SelectComposition
severity: Normal
---
apiVersion: render.crossplane.io/v1beta1
kind: Result
message: 'Pipeline step "chroma": provider-kubernetes is creating PVC protected-1.'
reason: PVCPending
severity: Normal
---
apiVersion: render.crossplane.io/v1beta1
kind: Result
message: Composed resource "pvc" is not yet ready
reason: ComposeResources
severity: Normal
