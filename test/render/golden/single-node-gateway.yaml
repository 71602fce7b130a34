---
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: patient
  namespace: default
spec:
  crossplane:
    resourceRefs:
    - apiVersion: kubernetes.m.crossplane.io/v1alpha1
      kind: Object
      name: patient-pvc
    - apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      name: patient-access
    - apiVersion: v1
      kind: ConfigMap
      name: patient-config
    - apiVersion: v1
      kind: Service
      name: patient-rw
    - apiVersion: v1
      kind: Service
      name: patient-server
status:
  conditions:
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: WatchCircuitClosed
    status: "True"
    type: Responsive
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: provider-kubernetes is creating PVC patient-1.
    reason: PVCPending
    status: "False"
    type: ServerReady
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: No change is blocked.
    reason: NotBlocked
    status: "False"
    type: UpgradeBlocked
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: The gateway is starting. It gets clients after it has reached the server.
    reason: GatewayStarting
    status: Unknown
    type: GatewayReady
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: ReconcileSuccess
    status: "True"
    type: Synced
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: Creating
    status: "False"
    type: Ready
  endpoint: http://patient-rw.default.svc:8000
  network:
    audience: Pending
  nextRestoreID: efc45b65
  phase: Creating
  pvc: patient-1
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
    app.kubernetes.io/instance: patient
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: patient
    crossplane.io/composite: patient
  name: patient-config
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: patient
    uid: bdb5b380-0e48-5022-957c-19e3f388573a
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
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: patient
    uid: bdb5b380-0e48-5022-957c-19e3f388573a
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
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: patient
    uid: bdb5b380-0e48-5022-957c-19e3f388573a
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
          chroma.chromadotnet.org/created-for: bdb5b380-0e48-5022-957c-19e3f388573a/0001-01-01T00:00:00Z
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
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: patient
    uid: bdb5b380-0e48-5022-957c-19e3f388573a
spec:
  ports:
  - name: http
    port: 8000
    protocol: TCP
    targetPort: http
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: server
    chroma.chromadotnet.org/chroma: patient
  type: ClusterIP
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
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: patient
    uid: bdb5b380-0e48-5022-957c-19e3f388573a
spec:
  ports:
  - name: http
    port: 8000
    protocol: TCP
    targetPort: http
  selector:
    app.kubernetes.io/component: gateway
    chroma.chromadotnet.org/chroma: patient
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
message: 'Pipeline step "chroma": provider-kubernetes is creating PVC patient-1.'
reason: PVCPending
severity: Normal
---
apiVersion: render.crossplane.io/v1beta1
kind: Result
message: Composed resource "pvc" is not yet ready
reason: ComposeResources
severity: Normal
