---
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: team
  namespace: default
spec:
  crossplane:
    resourceRefs:
    - apiVersion: kubernetes.m.crossplane.io/v1alpha1
      kind: Object
      name: team-pvc
    - apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      name: team-access
    - apiVersion: v1
      kind: ConfigMap
      name: team-config
    - apiVersion: v1
      kind: Secret
      name: team-issued-tokens
    - apiVersion: v1
      kind: Service
      name: team-backup
    - apiVersion: v1
      kind: Service
      name: team-rw
    - apiVersion: v1
      kind: Service
      name: team-server
status:
  conditions:
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: WatchCircuitClosed
    status: "True"
    type: Responsive
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: provider-kubernetes is creating PVC team-1.
    reason: PVCPending
    status: "False"
    type: ServerReady
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: No change is blocked.
    reason: NotBlocked
    status: "False"
    type: UpgradeBlocked
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: The restore waits. It begins when the Pod of the server has started.
    reason: RestoreWaiting
    status: "False"
    type: DataRestored
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: 'Backups are not possible: Secret team-backup in spec.backup.repositorySecret
      does not exist. Correct the name, or create the Secret from a file with restic''s
      variables: kubectl create secret generic team-backup -n default --from-env-file=backup.env'
    reason: BackupNeedsSecret
    status: "False"
    type: BackupReady
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: The continuous backup is paused. No backup runs until the restore is
      verified.
    reason: ContinuousPaused
    status: Unknown
    type: ContinuousBackupReady
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: 'New Pods of the gateway cannot start: Secret team-tls in spec.access
      does not exist. Create the Secret, or correct its name: kubectl edit chroma
      team -n default'
    reason: GatewayNeedsSecret
    status: "False"
    type: GatewayReady
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: Secret team-issued-tokens is not up to date yet.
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
  endpoint: https://team-rw.default.svc:8000
  issuedTokensSecret: team-issued-tokens
  network:
    audience: Tokens
  nextRestoreID: a0801801
  phase: Creating
  pvc: team-1
  pvcDeletionPolicy: Retain
  restore:
    data: New
    id: on-create
    onCreate: true
    phase: Filling
    time: "2024-01-01T00:00:00Z"
  sizes:
    storage: 10Gi
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    crossplane.io/composition-resource-name: backup-service
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
    crossplane.io/composite: team
  name: team-backup
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: team
    uid: ab529674-4ade-59a9-8998-30df6616d377
spec:
  clusterIP: None
  ports:
  - name: backup
    port: 8003
    protocol: TCP
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: server
    chroma.chromadotnet.org/chroma: team
  type: ClusterIP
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
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
    crossplane.io/composite: team
  name: team-config
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: team
    uid: ab529674-4ade-59a9-8998-30df6616d377
---
apiVersion: v1
kind: Secret
metadata:
  annotations:
    crossplane.io/composition-resource-name: issued-tokens
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
    crossplane.io/composite: team
  name: team-issued-tokens
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: team
    uid: ab529674-4ade-59a9-8998-30df6616d377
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
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
    crossplane.io/composite: team
  name: team-access
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: team
    uid: ab529674-4ade-59a9-8998-30df6616d377
spec:
  ingress:
  - ports:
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
          chroma.chromadotnet.org/chroma: team
    ports:
    - port: 8003
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/component: server
      chroma.chromadotnet.org/chroma: team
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
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
    crossplane.io/composite: team
  name: team-pvc
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: team
    uid: ab529674-4ade-59a9-8998-30df6616d377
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
          chroma.chromadotnet.org/created-for: ab529674-4ade-59a9-8998-30df6616d377/0001-01-01T00:00:00Z
        labels:
          app.kubernetes.io/component: server
          app.kubernetes.io/instance: team
          app.kubernetes.io/managed-by: chroma-operator
          app.kubernetes.io/name: chroma
          chroma.chromadotnet.org/chroma: team
        name: team-1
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
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
    crossplane.io/composite: team
  name: team-server
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: team
    uid: ab529674-4ade-59a9-8998-30df6616d377
spec:
  ports:
  - name: http
    port: 8000
    protocol: TCP
    targetPort: http
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: server
    chroma.chromadotnet.org/chroma: team
    chroma.chromadotnet.org/closed-for-restore: "true"
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    crossplane.io/composition-resource-name: service
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: team
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: team
    crossplane.io/composite: team
  name: team-rw
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: team
    uid: ab529674-4ade-59a9-8998-30df6616d377
spec:
  ports:
  - name: http
    port: 8000
    protocol: TCP
    targetPort: http
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: server
    chroma.chromadotnet.org/chroma: team
    chroma.chromadotnet.org/closed-for-restore: "true"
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
message: 'Pipeline step "chroma": provider-kubernetes is creating PVC team-1.'
reason: PVCPending
severity: Normal
---
apiVersion: render.crossplane.io/v1beta1
kind: Result
message: 'Pipeline step "chroma": Backups are not possible: Secret team-backup in
  spec.backup.repositorySecret does not exist. Correct the name, or create the Secret
  from a file with restic''s variables: kubectl create secret generic team-backup
  -n default --from-env-file=backup.env'
reason: BackupNeedsSecret
severity: Warning
---
apiVersion: render.crossplane.io/v1beta1
kind: Result
message: 'Pipeline step "chroma": New Pods of the gateway cannot start: Secret team-tls
  in spec.access does not exist. Create the Secret, or correct its name: kubectl edit
  chroma team -n default'
reason: GatewayNeedsSecret
severity: Warning
---
apiVersion: render.crossplane.io/v1beta1
kind: Result
message: Composed resource "pvc" is not yet ready
reason: ComposeResources
severity: Normal
