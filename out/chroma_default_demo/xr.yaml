apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  creationTimestamp: "2026-01-01T00:45:00Z"
  finalizers:
  - composite.apiextensions.crossplane.io
  generation: 6
  labels:
    crossplane.io/composite: demo
  managedFields:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    fieldsType: FieldsV1
    fieldsV1:
      f:spec:
        f:crossplane:
          .: {}
          f:resourceRefs: {}
    manager: apiextensions.crossplane.io/composite
    operation: Apply
    time: "2026-01-01T00:45:00Z"
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    fieldsType: FieldsV1
    fieldsV1:
      f:spec:
        f:imagePullPolicy: {}
        f:mode: {}
        f:pvcDeletionPolicy: {}
        f:resources:
          .: {}
          f:limits:
            .: {}
            f:memory: {}
          f:requests:
            .: {}
            f:cpu: {}
            f:memory: {}
        f:storage:
          .: {}
          f:keepLog: {}
          f:size: {}
    manager: kubectl-server-side-apply
    operation: Apply
    time: "2026-01-01T00:45:00Z"
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    fieldsType: FieldsV1
    fieldsV1:
      f:status:
        f:claimUID: {}
        f:conditions:
          k:{"type":"DataIntact"}:
            .: {}
            f:lastTransitionTime: {}
            f:message: {}
            f:reason: {}
            f:status: {}
            f:type: {}
          k:{"type":"Ready"}:
            .: {}
            f:lastTransitionTime: {}
            f:observedGeneration: {}
            f:reason: {}
            f:status: {}
            f:type: {}
          k:{"type":"Responsive"}:
            .: {}
            f:lastTransitionTime: {}
            f:observedGeneration: {}
            f:reason: {}
            f:status: {}
            f:type: {}
          k:{"type":"ServerReady"}:
            .: {}
            f:lastTransitionTime: {}
            f:message: {}
            f:reason: {}
            f:status: {}
            f:type: {}
          k:{"type":"Synced"}:
            .: {}
            f:lastTransitionTime: {}
            f:observedGeneration: {}
            f:reason: {}
            f:status: {}
            f:type: {}
          k:{"type":"UpgradeBlocked"}:
            .: {}
            f:lastTransitionTime: {}
            f:message: {}
            f:reason: {}
            f:status: {}
            f:type: {}
        f:dataProduct: {}
        f:dataRecord: {}
        f:dataSchema: {}
        f:dataVersion: {}
        f:dataVersions:
          .: {}
          f:chroma: {}
        f:defaultImage: {}
        f:endpoint: {}
        f:image: {}
        f:lastReadySpec: {}
        f:nextRestoreID: {}
        f:node: {}
        f:observedGeneration: {}
        f:phase: {}
        f:pod: {}
        f:podUID: {}
        f:pvc: {}
        f:pvcDeletionPolicy: {}
        f:pvcUID: {}
        f:recoveryImage: {}
        f:volume:
          .: {}
          f:state: {}
    manager: apiextensions.crossplane.io/composite
    operation: Apply
    subresource: status
    time: "2026-01-01T00:45:01Z"
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    fieldsType: FieldsV1
    fieldsV1:
      f:metadata:
        f:finalizers:
          .: {}
          v:"composite.apiextensions.crossplane.io": {}
        f:labels:
          .: {}
          f:crossplane.io/composite: {}
      f:spec:
        f:crossplane:
          .: {}
          f:compositionRef:
            .: {}
            f:name: {}
          f:compositionRevisionRef:
            .: {}
            f:name: {}
    manager: crossplane
    operation: Update
    time: "2026-01-01T00:45:00Z"
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    fieldsType: FieldsV1
    fieldsV1:
      f:status:
        f:conditions:
          k:{"type":"DataIntact"}:
            .: {}
            f:lastTransitionTime: {}
            f:message: {}
            f:reason: {}
            f:status: {}
            f:type: {}
          k:{"type":"Ready"}:
            .: {}
            f:lastTransitionTime: {}
            f:observedGeneration: {}
            f:reason: {}
            f:status: {}
            f:type: {}
          k:{"type":"ServerReady"}:
            .: {}
            f:lastTransitionTime: {}
            f:message: {}
            f:reason: {}
            f:status: {}
            f:type: {}
          k:{"type":"Synced"}:
            .: {}
            f:lastTransitionTime: {}
            f:observedGeneration: {}
            f:reason: {}
            f:status: {}
            f:type: {}
          k:{"type":"UpgradeBlocked"}:
            .: {}
            f:lastTransitionTime: {}
            f:message: {}
            f:reason: {}
            f:status: {}
            f:type: {}
    manager: crossplane
    operation: Update
    subresource: status
    time: "2026-01-01T00:45:01Z"
  name: demo
  namespace: default
  resourceVersion: "60"
  uid: 538453d7-0000-4000-8000-000000000007
spec:
  crossplane:
    compositionRef:
      name: chromas.chroma.chromadotnet.org
    compositionRevisionRef:
      name: chromas.chroma.chromadotnet.org-0000001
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
  imagePullPolicy: IfNotPresent
  mode: single-node
  pvcDeletionPolicy: Retain
  resources:
    limits:
      memory: 4Gi
    requests:
      cpu: 500m
      memory: 2Gi
  storage:
    keepLog: true
    size: 10Gi
status:
  claimUID: cc623a9b-0000-4000-8000-00000000000b
  conditions:
  - lastTransitionTime: "2026-01-01T00:45:00Z"
    observedGeneration: 6
    reason: WatchCircuitClosed
    status: "True"
    type: Responsive
  - lastTransitionTime: "2026-01-01T00:45:01Z"
    message: Pod demo-1 is ready.
    reason: PodReady
    status: "True"
    type: ServerReady
  - lastTransitionTime: "2026-01-01T00:45:00Z"
    message: No change is blocked.
    reason: NotBlocked
    status: "False"
    type: UpgradeBlocked
  - lastTransitionTime: "2026-01-01T00:45:00Z"
    observedGeneration: 6
    reason: ReconcileSuccess
    status: "True"
    type: Synced
  - lastTransitionTime: "2026-01-01T00:45:01Z"
    observedGeneration: 6
    reason: Available
    status: "True"
    type: Ready
  - lastTransitionTime: "2026-01-01T00:45:00Z"
    message: The start found no damage in the vector indexes, and a power failure
      cannot lose records. A full backup or repair checks the whole database.
    reason: Intact
    status: "True"
    type: DataIntact
  dataProduct: chroma
  dataRecord: cc623a9b-0000-4000-8000-00000000000b/3
  dataSchema: 1
  dataVersion: 1.5.9
  dataVersions:
    chroma: 1.5.9
  defaultImage: docker.io/chromadb/chroma:1.5.9
  endpoint: http://demo-rw.default.svc:8000
  image: docker.io/chromadb/chroma:1.5.9
  lastReadySpec: '{"image":"docker.io/chromadb/chroma:1.5.9","imagePullPolicy":"IfNotPresent","resources":{"requests":{"cpu":"500m","memory":"2Gi"},"limits":{"memory":"4Gi"}}}'
  nextRestoreID: e503bafc
  node: node-1
  observedGeneration: 6
  phase: Ready
  pod: demo-1
  podUID: 08d12dfd-0000-4000-8000-00000000000d
  pvc: demo-1
  pvcDeletionPolicy: Retain
  pvcUID: cc623a9b-0000-4000-8000-00000000000b
  recoveryImage: docker.io/chromadb/chroma:1.5.9
  volume:
    state: Empty
