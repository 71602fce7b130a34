---
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  name: vectors
  namespace: default
spec:
  crossplane:
    resourceRefs:
    - apiVersion: v1
      kind: ServiceAccount
      name: sysdb-serviceaccount
status:
  conditions:
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: WatchCircuitClosed
    status: "True"
    type: Responsive
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: ServiceAccount sysdb-serviceaccount does not exist yet. The components
      wait for it.
    reason: FoundationPending
    status: "False"
    type: ServerReady
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: No change is blocked.
    reason: NotBlocked
    status: "False"
    type: UpgradeBlocked
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: No component needed a repair.
    reason: NothingRepaired
    status: "False"
    type: Repaired
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: An administrator disabled this check.
    reason: CheckDisabled
    status: Unknown
    type: PostgresReady
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: An administrator disabled this check.
    reason: CheckDisabled
    status: Unknown
    type: ObjectStorageReady
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: Postgres is not migrated to version 52ce844 yet.
    reason: MigrationPending
    status: "False"
    type: Migrated
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: MemberList rust-log-service-memberlist does not list all Pods yet. The
      components cannot find the missing Pods.
    reason: MembersMissing
    status: "False"
    type: MembersReady
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: The frontend refuses requests that delete all data.
    reason: ResetDisabled
    status: "False"
    type: ResetAllowed
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: The objects of version 52ce844 match Chroma's chart 0.1.94.
    reason: Compared
    status: "True"
    type: ChartVerified
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: ReconcileSuccess
    status: "True"
    type: Synced
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: Creating
    status: "False"
    type: Ready
  endpoint: http://rust-frontend-service.default.svc:8000
  nextRestoreID: 29dc9393
  phase: Creating
---
apiVersion: v1
kind: ServiceAccount
metadata:
  annotations:
    chroma.chromadotnet.org/closed-by-default: "true"
    crossplane.io/composition-resource-name: serviceaccount-sysdb-serviceaccount
  labels:
    chroma.chromadotnet.org/chroma: vectors
    crossplane.io/composite: vectors
  name: sysdb-serviceaccount
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: vectors
    uid: 3dee8265-fd24-5d9b-9e82-dae6fefd9d58
---
apiVersion: render.crossplane.io/v1beta1
kind: Result
message: 'Successfully selected composition: chromas.chroma.chromadotnet.org'
reason: SelectComposition
severity: Normal
---
apiVersion: render.crossplane.io/v1beta1
kind: Result
message: 'Pipeline step "chroma": ServiceAccount sysdb-serviceaccount does not exist
  yet. The components wait for it.'
reason: FoundationPending
severity: Normal
---
apiVersion: render.crossplane.io/v1beta1
kind: Result
message: Composed resource "serviceaccount-sysdb-serviceaccount" is not yet ready
reason: ComposeResources
severity: Normal
