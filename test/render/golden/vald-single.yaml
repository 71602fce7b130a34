---
apiVersion: vald.vdaas.org/v1
kind: ValdOperatorRelease
metadata:
  name: my-vor
  namespace: vald
spec:
  crossplane:
    resourceRefs:
    - apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      name: access-vald-shop
status:
  clusters:
  - active: true
    agents: 8
    cpu: 4800m
    created: false
    id: shop-1
    memory: 20616M
    name: shop
    release: vald-shop
    role: production
    volume: 49Gi
  conditions:
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: WatchCircuitClosed
    status: "True"
    type: Responsive
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: Waiting for Cluster Creation.
    reason: Succeeded
    status: "True"
    type: WaitingClusterCreate
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: Vald is deployed when it is known whether it has a backup. See the condition
      DataRestored.
    reason: Progressing
    status: Unknown
    type: WaitingCreateVrs
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: The agents index new vectors every 20s, and save indexed vectors every
      1m. A crash loses the rest.
    reason: SavedRegularly
    status: "True"
    type: VectorsSaved
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: The restore runs. It looks for a backup, and has written nothing.
    reason: RestoreRunning
    status: "False"
    type: DataRestored
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: 'Backups are not possible: Secret products-backup in spec.backup.repositorySecret
      does not exist. Correct the name, or create the Secret from a file with restic''s
      variables: kubectl create secret generic products-backup -n vald --from-env-file=backup.env'
    reason: BackupNeedsSecret
    status: "False"
    type: BackupReady
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: ReconcileSuccess
    status: "True"
    type: Synced
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: Creating
    status: "False"
    type: Ready
  nextRestoreID: b2561031
  phase: WaitingCreateVrs
  progress:
    completed: 1
    total: 3
  restore:
    data: New
    id: on-create
    onCreate: true
    phase: Choosing
    pod: my-vor-restore-dcae0309
    time: "2024-01-01T00:00:00Z"
  specHash: 3df8f8ea75b9a15cb0fb97479a8a7e01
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
  ownerReferences:
  - apiVersion: vald.vdaas.org/v1
    blockOwnerDeletion: true
    controller: true
    kind: ValdOperatorRelease
    name: my-vor
    uid: 82d8b7b3-9ebc-54b4-95a1-b5eabaa537ce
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
apiVersion: render.crossplane.io/v1beta1
kind: Result
message: 'Successfully selected composition: valdoperatorreleases.vald.vdaas.org'
reason: SelectComposition
severity: Normal
---
apiVersion: render.crossplane.io/v1beta1
kind: Result
message: 'Pipeline step "vald": Backups are not possible: Secret products-backup in
  spec.backup.repositorySecret does not exist. Correct the name, or create the Secret
  from a file with restic''s variables: kubectl create secret generic products-backup
  -n vald --from-env-file=backup.env'
reason: BackupNeedsSecret
severity: Warning
