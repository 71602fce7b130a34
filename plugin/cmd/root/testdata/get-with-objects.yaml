# All is well.
---
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata:
  creationTimestamp: "2026-01-01T00:00:00Z"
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
        .: {}
        f:crossplane:
          .: {}
          f:resourceRefs: {}
    manager: apiextensions.crossplane.io/composite
    operation: Apply
    time: "2026-01-01T00:00:00Z"
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    fieldsType: FieldsV1
    fieldsV1:
      f:spec:
        .: {}
        f:image: {}
        f:imagePullPolicy: {}
        f:mode: {}
        f:pvcDeletionPolicy: {}
        f:storage:
          .: {}
          f:size: {}
    manager: kubectl-server-side-apply
    operation: Apply
    time: "2026-01-01T00:00:00Z"
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    fieldsType: FieldsV1
    fieldsV1:
      f:status:
        f:claimUID: {}
        f:conditions:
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
        f:endpoint: {}
        f:image: {}
        f:lastReadySpec: {}
        f:node: {}
        f:observedGeneration: {}
        f:phase: {}
        f:pod: {}
        f:podUID: {}
        f:pvc: {}
        f:pvcDeletionPolicy: {}
        f:recoveryImage: {}
    manager: apiextensions.crossplane.io/composite
    operation: Apply
    subresource: status
    time: "2026-01-01T00:00:01Z"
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
    time: "2026-01-01T00:00:00Z"
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    fieldsType: FieldsV1
    fieldsV1:
      f:status:
        f:conditions:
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
            f:reason: {}
            f:status: {}
            f:type: {}
    manager: crossplane
    operation: Update
    subresource: status
    time: "2026-01-01T00:00:01Z"
  name: demo
  namespace: default
  resourceVersion: "58"
  uid: b54cda26-0000-4000-8000-000000000006
spec:
  crossplane:
    compositionRef:
      name: chromas.chroma.chromadotnet.org
    compositionRevisionRef:
      name: chromas.chroma.chromadotnet.org-0000001
    resourceRefs:
    - apiVersion: kubernetes.m.crossplane.io/v1alpha1
      kind: Object
      name: demo-claim
    - apiVersion: kubernetes.m.crossplane.io/v1alpha1
      kind: Object
      name: demo-ledger
    - apiVersion: v1
      kind: ConfigMap
      name: demo-config
    - apiVersion: v1
      kind: Pod
      name: demo-1
    - apiVersion: v1
      kind: Service
      name: demo-rw
  image: docker.io/chromadb/chroma:1.5.9
  imagePullPolicy: IfNotPresent
  mode: single-node
  pvcDeletionPolicy: Retain
  storage:
    size: 10Gi
status:
  claimUID: 2e2ac0ea-0000-4000-8000-00000000000a
  conditions:
  - lastTransitionTime: "2026-01-01T00:00:00Z"
    observedGeneration: 6
    reason: WatchCircuitClosed
    status: "True"
    type: Responsive
  - lastTransitionTime: "2026-01-01T00:00:01Z"
    message: Pod demo-1 is ready.
    reason: PodReady
    status: "True"
    type: ServerReady
  - lastTransitionTime: "2026-01-01T00:00:00Z"
    reason: NotBlocked
    status: "False"
    type: UpgradeBlocked
  - lastTransitionTime: "2026-01-01T00:00:00Z"
    observedGeneration: 6
    reason: ReconcileSuccess
    status: "True"
    type: Synced
  - lastTransitionTime: "2026-01-01T00:00:01Z"
    observedGeneration: 6
    reason: Available
    status: "True"
    type: Ready
  dataProduct: chroma
  dataRecord: 2e2ac0ea-0000-4000-8000-00000000000a/3
  dataSchema: 1
  dataVersion: 1.5.9
  dataVersions:
    chroma: 1.5.9
  endpoint: http://demo-rw.default.svc:8000
  image: docker.io/chromadb/chroma:1.5.9
  lastReadySpec: docker.io/chromadb/chroma:1.5.9
  node: node-1
  observedGeneration: 6
  phase: Ready
  pod: demo-1
  podUID: 6a99b44c-0000-4000-8000-00000000000c
  pvc: demo-1
  pvcDeletionPolicy: Retain
  recoveryImage: docker.io/chromadb/chroma:1.5.9
---
apiVersion: kubernetes.m.crossplane.io/v1alpha1
kind: ClusterProviderConfig
metadata:
  creationTimestamp: "2026-01-01T00:00:00Z"
  generation: 1
  name: default
  resourceVersion: "5"
  uid: 17156075-0000-4000-8000-000000000005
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
  creationTimestamp: "2026-01-01T00:00:00Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: demo
    crossplane.io/composite: demo
  managedFields:
  - apiVersion: v1
    fieldsType: FieldsV1
    fieldsV1:
      f:data:
        f:config.yaml: {}
      f:metadata:
        f:annotations:
          f:crossplane.io/composition-resource-name: {}
        f:labels:
          f:app.kubernetes.io/component: {}
          f:app.kubernetes.io/instance: {}
          f:app.kubernetes.io/managed-by: {}
          f:app.kubernetes.io/name: {}
          f:chroma.chromadotnet.org/chroma: {}
          f:crossplane.io/composite: {}
        f:ownerReferences:
          k:{"uid":"b54cda26-0000-4000-8000-000000000006"}: {}
    manager: apiextensions.crossplane.io/composed/736c3a022e6a99d9d94e87c9346e73f3b2a9900bf490e0c5dde536845564d48a
    operation: Apply
    time: "2026-01-01T00:00:00Z"
  name: demo-config
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: demo
    uid: b54cda26-0000-4000-8000-000000000006
  resourceVersion: "14"
  uid: f1bbcd88-0000-4000-8000-000000000008
---
apiVersion: v1
kind: Namespace
metadata:
  creationTimestamp: "2026-01-01T00:00:00Z"
  finalizers:
  - kubernetes
  name: default
  resourceVersion: "2"
  uid: 3c6ef362-0000-4000-8000-000000000002
status:
  phase: Active
---
apiVersion: v1
kind: Node
metadata:
  creationTimestamp: "2026-01-01T00:00:00Z"
  managedFields:
  - apiVersion: v1
    fieldsType: FieldsV1
    fieldsV1:
      f:spec: {}
    manager: kubectl-server-side-apply
    operation: Apply
    time: "2026-01-01T00:00:00Z"
  - apiVersion: v1
    fieldsType: FieldsV1
    fieldsV1:
      f:status:
        .: {}
        f:conditions:
          .: {}
          k:{"type":"Ready"}:
            .: {}
            f:lastTransitionTime: {}
            f:reason: {}
            f:status: {}
            f:type: {}
    manager: kube-controller-manager
    operation: Update
    subresource: status
    time: "2026-01-01T00:00:00Z"
  name: node-1
  resourceVersion: "7"
  uid: 9e3779b1-0000-4000-8000-000000000001
spec: {}
status:
  conditions:
  - lastTransitionTime: "2026-01-01T00:00:00Z"
    reason: KubeletReady
    status: "True"
    type: Ready
---
apiVersion: kubernetes.m.crossplane.io/v1alpha1
kind: Object
metadata:
  annotations:
    crossplane.io/composition-resource-name: claim
    crossplane.io/external-create-pending: "2026-01-01T00:00:00Z"
    crossplane.io/external-create-succeeded: "2026-01-01T00:00:00Z"
  creationTimestamp: "2026-01-01T00:00:00Z"
  finalizers:
  - finalizer.managedresource.crossplane.io
  generation: 2
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: demo
    crossplane.io/composite: demo
  managedFields:
  - apiVersion: kubernetes.m.crossplane.io/v1alpha1
    fieldsType: FieldsV1
    fieldsV1:
      f:metadata:
        f:annotations:
          .: {}
          f:crossplane.io/composition-resource-name: {}
        f:labels:
          .: {}
          f:app.kubernetes.io/component: {}
          f:app.kubernetes.io/instance: {}
          f:app.kubernetes.io/managed-by: {}
          f:app.kubernetes.io/name: {}
          f:chroma.chromadotnet.org/chroma: {}
          f:crossplane.io/composite: {}
        f:ownerReferences:
          k:{"uid":"b54cda26-0000-4000-8000-000000000006"}:
            .: {}
            f:apiVersion: {}
            f:blockOwnerDeletion: {}
            f:controller: {}
            f:kind: {}
            f:name: {}
            f:uid: {}
      f:spec:
        .: {}
        f:forProvider:
          .: {}
          f:manifest:
            .: {}
            f:apiVersion: {}
            f:kind: {}
            f:metadata:
              .: {}
              f:annotations:
                .: {}
                f:chroma.chromadotnet.org/created-for: {}
              f:labels:
                .: {}
                f:app.kubernetes.io/component: {}
                f:app.kubernetes.io/instance: {}
                f:app.kubernetes.io/managed-by: {}
                f:app.kubernetes.io/name: {}
                f:chroma.chromadotnet.org/chroma: {}
              f:name: {}
              f:namespace: {}
              f:uid: {}
            f:spec:
              .: {}
              f:accessModes: {}
              f:resources:
                .: {}
                f:requests:
                  .: {}
                  f:storage: {}
              f:storageClassName: {}
        f:managementPolicies: {}
        f:providerConfigRef:
          .: {}
          f:kind: {}
          f:name: {}
    manager: apiextensions.crossplane.io/composed/736c3a022e6a99d9d94e87c9346e73f3b2a9900bf490e0c5dde536845564d48a
    operation: Apply
    time: "2026-01-01T00:00:00Z"
  - apiVersion: kubernetes.m.crossplane.io/v1alpha1
    fieldsType: FieldsV1
    fieldsV1:
      f:metadata:
        f:annotations:
          f:crossplane.io/external-create-pending: {}
          f:crossplane.io/external-create-succeeded: {}
        f:finalizers:
          .: {}
          v:"finalizer.managedresource.crossplane.io": {}
    manager: crossplane-kubernetes-provider
    operation: Update
    time: "2026-01-01T00:00:00Z"
  - apiVersion: kubernetes.m.crossplane.io/v1alpha1
    fieldsType: FieldsV1
    fieldsV1:
      f:status:
        .: {}
        f:atProvider:
          .: {}
          f:manifest:
            .: {}
            f:apiVersion: {}
            f:kind: {}
            f:metadata:
              .: {}
              f:annotations:
                .: {}
                f:chroma.chromadotnet.org/created-for: {}
              f:creationTimestamp: {}
              f:finalizers: {}
              f:labels:
                .: {}
                f:app.kubernetes.io/component: {}
                f:app.kubernetes.io/instance: {}
                f:app.kubernetes.io/managed-by: {}
                f:app.kubernetes.io/name: {}
                f:chroma.chromadotnet.org/chroma: {}
              f:managedFields: {}
              f:name: {}
              f:namespace: {}
              f:resourceVersion: {}
              f:uid: {}
            f:spec:
              .: {}
              f:accessModes: {}
              f:resources:
                .: {}
                f:requests:
                  .: {}
                  f:storage: {}
              f:storageClassName: {}
              f:volumeMode: {}
            f:status:
              .: {}
              f:phase: {}
        f:conditions:
          .: {}
          k:{"type":"Ready"}:
            .: {}
            f:lastTransitionTime: {}
            f:observedGeneration: {}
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
    manager: crossplane-kubernetes-provider
    operation: Update
    subresource: status
    time: "2026-01-01T00:00:00Z"
  name: demo-claim
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: demo
    uid: b54cda26-0000-4000-8000-000000000006
  resourceVersion: "31"
  uid: 538453d7-0000-4000-8000-000000000007
spec:
  forProvider:
    manifest:
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        annotations:
          chroma.chromadotnet.org/created-for: b54cda26-0000-4000-8000-000000000006/2026-01-01T00:00:00Z
        labels:
          app.kubernetes.io/component: server
          app.kubernetes.io/instance: demo
          app.kubernetes.io/managed-by: chroma-operator
          app.kubernetes.io/name: chroma
          chroma.chromadotnet.org/chroma: demo
        name: demo-1
        namespace: default
        uid: 2e2ac0ea-0000-4000-8000-00000000000a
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
status:
  atProvider:
    manifest:
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        annotations:
          chroma.chromadotnet.org/created-for: b54cda26-0000-4000-8000-000000000006/2026-01-01T00:00:00Z
        creationTimestamp: "2026-01-01T00:00:00Z"
        finalizers:
        - kubernetes.io/pvc-protection
        labels:
          app.kubernetes.io/component: server
          app.kubernetes.io/instance: demo
          app.kubernetes.io/managed-by: chroma-operator
          app.kubernetes.io/name: chroma
          chroma.chromadotnet.org/chroma: demo
        managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                f:chroma.chromadotnet.org/created-for: {}
              f:labels:
                f:app.kubernetes.io/component: {}
                f:app.kubernetes.io/instance: {}
                f:app.kubernetes.io/managed-by: {}
                f:app.kubernetes.io/name: {}
                f:chroma.chromadotnet.org/chroma: {}
            f:spec:
              f:accessModes: {}
              f:resources:
                f:requests:
                  f:storage: {}
              f:storageClassName: {}
          manager: provider-kubernetes/demo-claim
          operation: Apply
          time: "2026-01-01T00:00:00Z"
        name: demo-1
        namespace: default
        resourceVersion: "30"
        uid: 2e2ac0ea-0000-4000-8000-00000000000a
      spec:
        accessModes:
        - ReadWriteOnce
        resources:
          requests:
            storage: 10Gi
        storageClassName: standard
        volumeMode: Filesystem
      status:
        phase: Pending
  conditions:
  - lastTransitionTime: "2026-01-01T00:00:00Z"
    observedGeneration: 1
    reason: Available
    status: "True"
    type: Ready
  - lastTransitionTime: "2026-01-01T00:00:00Z"
    observedGeneration: 2
    reason: ReconcileSuccess
    status: "True"
    type: Synced
---
apiVersion: kubernetes.m.crossplane.io/v1alpha1
kind: Object
metadata:
  annotations:
    chroma.chromadotnet.org/look-again: "45"
    crossplane.io/composition-resource-name: ledger
  creationTimestamp: "2026-01-01T00:00:00Z"
  finalizers:
  - finalizer.managedresource.crossplane.io
  generation: 2
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: demo
    crossplane.io/composite: demo
  managedFields:
  - apiVersion: kubernetes.m.crossplane.io/v1alpha1
    fieldsType: FieldsV1
    fieldsV1:
      f:metadata:
        f:annotations:
          .: {}
          f:chroma.chromadotnet.org/look-again: {}
          f:crossplane.io/composition-resource-name: {}
        f:labels:
          .: {}
          f:app.kubernetes.io/component: {}
          f:app.kubernetes.io/instance: {}
          f:app.kubernetes.io/managed-by: {}
          f:app.kubernetes.io/name: {}
          f:chroma.chromadotnet.org/chroma: {}
          f:crossplane.io/composite: {}
        f:ownerReferences:
          k:{"uid":"b54cda26-0000-4000-8000-000000000006"}:
            .: {}
            f:apiVersion: {}
            f:blockOwnerDeletion: {}
            f:controller: {}
            f:kind: {}
            f:name: {}
            f:uid: {}
      f:spec:
        .: {}
        f:forProvider:
          .: {}
          f:manifest:
            .: {}
            f:apiVersion: {}
            f:kind: {}
            f:metadata:
              .: {}
              f:annotations:
                .: {}
                f:chroma.chromadotnet.org/data-ahead: {}
                f:chroma.chromadotnet.org/data-incidents-settled: {}
                f:chroma.chromadotnet.org/data-product: {}
                f:chroma.chromadotnet.org/data-record: {}
                f:chroma.chromadotnet.org/data-schema: {}
                f:chroma.chromadotnet.org/data-version: {}
                f:chroma.chromadotnet.org/data-version-unknown: {}
                f:chroma.chromadotnet.org/data-versions: {}
                f:chroma.chromadotnet.org/recovery-image: {}
              f:name: {}
              f:namespace: {}
              f:uid: {}
        f:managementPolicies: {}
        f:providerConfigRef:
          .: {}
          f:kind: {}
          f:name: {}
    manager: apiextensions.crossplane.io/composed/736c3a022e6a99d9d94e87c9346e73f3b2a9900bf490e0c5dde536845564d48a
    operation: Apply
    time: "2026-01-01T00:00:01Z"
  - apiVersion: kubernetes.m.crossplane.io/v1alpha1
    fieldsType: FieldsV1
    fieldsV1:
      f:metadata:
        f:finalizers:
          .: {}
          v:"finalizer.managedresource.crossplane.io": {}
    manager: crossplane-kubernetes-provider
    operation: Update
    time: "2026-01-01T00:00:00Z"
  - apiVersion: kubernetes.m.crossplane.io/v1alpha1
    fieldsType: FieldsV1
    fieldsV1:
      f:status:
        .: {}
        f:atProvider:
          .: {}
          f:manifest:
            .: {}
            f:apiVersion: {}
            f:kind: {}
            f:metadata:
              .: {}
              f:annotations:
                .: {}
                f:chroma.chromadotnet.org/created-for: {}
                f:chroma.chromadotnet.org/data-ahead: {}
                f:chroma.chromadotnet.org/data-incidents-settled: {}
                f:chroma.chromadotnet.org/data-product: {}
                f:chroma.chromadotnet.org/data-record: {}
                f:chroma.chromadotnet.org/data-schema: {}
                f:chroma.chromadotnet.org/data-version: {}
                f:chroma.chromadotnet.org/data-version-unknown: {}
                f:chroma.chromadotnet.org/data-versions: {}
                f:chroma.chromadotnet.org/recovery-image: {}
                f:volume.kubernetes.io/selected-node: {}
              f:creationTimestamp: {}
              f:finalizers: {}
              f:labels:
                .: {}
                f:app.kubernetes.io/component: {}
                f:app.kubernetes.io/instance: {}
                f:app.kubernetes.io/managed-by: {}
                f:app.kubernetes.io/name: {}
                f:chroma.chromadotnet.org/chroma: {}
              f:managedFields: {}
              f:name: {}
              f:namespace: {}
              f:resourceVersion: {}
              f:uid: {}
            f:spec:
              .: {}
              f:accessModes: {}
              f:resources:
                .: {}
                f:requests:
                  .: {}
                  f:storage: {}
              f:storageClassName: {}
              f:volumeMode: {}
              f:volumeName: {}
            f:status:
              .: {}
              f:accessModes: {}
              f:capacity:
                .: {}
                f:storage: {}
              f:phase: {}
        f:conditions:
          .: {}
          k:{"type":"Synced"}:
            .: {}
            f:lastTransitionTime: {}
            f:observedGeneration: {}
            f:reason: {}
            f:status: {}
            f:type: {}
    manager: crossplane-kubernetes-provider
    operation: Update
    subresource: status
    time: "2026-01-01T00:00:01Z"
  name: demo-ledger
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: demo
    uid: b54cda26-0000-4000-8000-000000000006
  resourceVersion: "60"
  uid: cc623a9b-0000-4000-8000-00000000000b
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
          chroma.chromadotnet.org/data-record: 2e2ac0ea-0000-4000-8000-00000000000a/3
          chroma.chromadotnet.org/data-schema: "1"
          chroma.chromadotnet.org/data-version: 1.5.9
          chroma.chromadotnet.org/data-version-unknown: ""
          chroma.chromadotnet.org/data-versions: chroma=1.5.9
          chroma.chromadotnet.org/recovery-image: docker.io/chromadb/chroma:1.5.9
        name: demo-1
        namespace: default
        uid: 2e2ac0ea-0000-4000-8000-00000000000a
  managementPolicies:
  - Observe
  - Create
  - Update
  providerConfigRef:
    kind: ClusterProviderConfig
    name: default
status:
  atProvider:
    manifest:
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        annotations:
          chroma.chromadotnet.org/created-for: b54cda26-0000-4000-8000-000000000006/2026-01-01T00:00:00Z
          chroma.chromadotnet.org/data-ahead: ""
          chroma.chromadotnet.org/data-incidents-settled: ""
          chroma.chromadotnet.org/data-product: chroma
          chroma.chromadotnet.org/data-record: 2e2ac0ea-0000-4000-8000-00000000000a/3
          chroma.chromadotnet.org/data-schema: "1"
          chroma.chromadotnet.org/data-version: 1.5.9
          chroma.chromadotnet.org/data-version-unknown: ""
          chroma.chromadotnet.org/data-versions: chroma=1.5.9
          chroma.chromadotnet.org/recovery-image: docker.io/chromadb/chroma:1.5.9
          volume.kubernetes.io/selected-node: node-1
        creationTimestamp: "2026-01-01T00:00:00Z"
        finalizers:
        - kubernetes.io/pvc-protection
        labels:
          app.kubernetes.io/component: server
          app.kubernetes.io/instance: demo
          app.kubernetes.io/managed-by: chroma-operator
          app.kubernetes.io/name: chroma
          chroma.chromadotnet.org/chroma: demo
        managedFields:
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                f:chroma.chromadotnet.org/created-for: {}
              f:labels:
                f:app.kubernetes.io/component: {}
                f:app.kubernetes.io/instance: {}
                f:app.kubernetes.io/managed-by: {}
                f:app.kubernetes.io/name: {}
                f:chroma.chromadotnet.org/chroma: {}
            f:spec:
              f:accessModes: {}
              f:resources:
                f:requests:
                  f:storage: {}
              f:storageClassName: {}
          manager: provider-kubernetes/demo-claim
          operation: Apply
          time: "2026-01-01T00:00:00Z"
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                f:chroma.chromadotnet.org/data-ahead: {}
                f:chroma.chromadotnet.org/data-incidents-settled: {}
                f:chroma.chromadotnet.org/data-product: {}
                f:chroma.chromadotnet.org/data-record: {}
                f:chroma.chromadotnet.org/data-schema: {}
                f:chroma.chromadotnet.org/data-version: {}
                f:chroma.chromadotnet.org/data-version-unknown: {}
                f:chroma.chromadotnet.org/data-versions: {}
                f:chroma.chromadotnet.org/recovery-image: {}
          manager: provider-kubernetes/demo-ledger
          operation: Apply
          time: "2026-01-01T00:00:01Z"
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:volumeName: {}
          manager: kube-controller-manager
          operation: Update
          time: "2026-01-01T00:00:00Z"
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:status:
              f:accessModes: {}
              f:capacity:
                .: {}
                f:storage: {}
              f:phase: {}
          manager: kube-controller-manager
          operation: Update
          subresource: status
          time: "2026-01-01T00:00:00Z"
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                f:volume.kubernetes.io/selected-node: {}
          manager: kube-scheduler
          operation: Update
          time: "2026-01-01T00:00:00Z"
        name: demo-1
        namespace: default
        resourceVersion: "59"
        uid: 2e2ac0ea-0000-4000-8000-00000000000a
      spec:
        accessModes:
        - ReadWriteOnce
        resources:
          requests:
            storage: 10Gi
        storageClassName: standard
        volumeMode: Filesystem
        volumeName: pvc-2e2ac0ea-0000-4000-8000-00000000000a
      status:
        accessModes:
        - ReadWriteOnce
        capacity:
          storage: 10Gi
        phase: Bound
  conditions:
  - lastTransitionTime: "2026-01-01T00:00:01Z"
    observedGeneration: 2
    reason: ReconcileSuccess
    status: "True"
    type: Synced
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    chroma.chromadotnet.org/created-for: b54cda26-0000-4000-8000-000000000006/2026-01-01T00:00:00Z
    chroma.chromadotnet.org/data-ahead: ""
    chroma.chromadotnet.org/data-incidents-settled: ""
    chroma.chromadotnet.org/data-product: chroma
    chroma.chromadotnet.org/data-record: 2e2ac0ea-0000-4000-8000-00000000000a/3
    chroma.chromadotnet.org/data-schema: "1"
    chroma.chromadotnet.org/data-version: 1.5.9
    chroma.chromadotnet.org/data-version-unknown: ""
    chroma.chromadotnet.org/data-versions: chroma=1.5.9
    chroma.chromadotnet.org/recovery-image: docker.io/chromadb/chroma:1.5.9
    volume.kubernetes.io/selected-node: node-1
  creationTimestamp: "2026-01-01T00:00:00Z"
  finalizers:
  - kubernetes.io/pvc-protection
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: chroma-operator
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: demo
  managedFields:
  - apiVersion: v1
    fieldsType: FieldsV1
    fieldsV1:
      f:metadata:
        f:annotations:
          f:chroma.chromadotnet.org/created-for: {}
        f:labels:
          f:app.kubernetes.io/component: {}
          f:app.kubernetes.io/instance: {}
          f:app.kubernetes.io/managed-by: {}
          f:app.kubernetes.io/name: {}
          f:chroma.chromadotnet.org/chroma: {}
      f:spec:
        f:accessModes: {}
        f:resources:
          f:requests:
            f:storage: {}
        f:storageClassName: {}
    manager: provider-kubernetes/demo-claim
    operation: Apply
    time: "2026-01-01T00:00:00Z"
  - apiVersion: v1
    fieldsType: FieldsV1
    fieldsV1:
      f:metadata:
        f:annotations:
          f:chroma.chromadotnet.org/data-ahead: {}
          f:chroma.chromadotnet.org/data-incidents-settled: {}
          f:chroma.chromadotnet.org/data-product: {}
          f:chroma.chromadotnet.org/data-record: {}
          f:chroma.chromadotnet.org/data-schema: {}
          f:chroma.chromadotnet.org/data-version: {}
          f:chroma.chromadotnet.org/data-version-unknown: {}
          f:chroma.chromadotnet.org/data-versions: {}
          f:chroma.chromadotnet.org/recovery-image: {}
    manager: provider-kubernetes/demo-ledger
    operation: Apply
    time: "2026-01-01T00:00:01Z"
  - apiVersion: v1
    fieldsType: FieldsV1
    fieldsV1:
      f:spec:
        f:volumeName: {}
    manager: kube-controller-manager
    operation: Update
    time: "2026-01-01T00:00:00Z"
  - apiVersion: v1
    fieldsType: FieldsV1
    fieldsV1:
      f:status:
        f:accessModes: {}
        f:capacity:
          .: {}
          f:storage: {}
        f:phase: {}
    manager: kube-controller-manager
    operation: Update
    subresource: status
    time: "2026-01-01T00:00:00Z"
  - apiVersion: v1
    fieldsType: FieldsV1
    fieldsV1:
      f:metadata:
        f:annotations:
          f:volume.kubernetes.io/selected-node: {}
    manager: kube-scheduler
    operation: Update
    time: "2026-01-01T00:00:00Z"
  name: demo-1
  namespace: default
  resourceVersion: "59"
  uid: 2e2ac0ea-0000-4000-8000-00000000000a
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 10Gi
  storageClassName: standard
  volumeMode: Filesystem
  volumeName: pvc-2e2ac0ea-0000-4000-8000-00000000000a
status:
  accessModes:
  - ReadWriteOnce
  capacity:
    storage: 10Gi
  phase: Bound
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    chroma.chromadotnet.org/user-hash: 5e2577c98c4aa079
    chroma.chromadotnet.org/wanted-image: docker.io/chromadb/chroma:1.5.9
    chroma.chromadotnet.org/wanted-product: chroma
    crossplane.io/composition-resource-name: pod
  creationTimestamp: "2026-01-01T00:00:00Z"
  generation: 1
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: demo
    crossplane.io/composite: demo
  managedFields:
  - apiVersion: v1
    fieldsType: FieldsV1
    fieldsV1:
      f:metadata:
        f:annotations:
          f:chroma.chromadotnet.org/user-hash: {}
          f:chroma.chromadotnet.org/wanted-image: {}
          f:chroma.chromadotnet.org/wanted-product: {}
          f:crossplane.io/composition-resource-name: {}
        f:labels:
          f:app.kubernetes.io/component: {}
          f:app.kubernetes.io/instance: {}
          f:app.kubernetes.io/managed-by: {}
          f:app.kubernetes.io/name: {}
          f:chroma.chromadotnet.org/chroma: {}
          f:crossplane.io/composite: {}
        f:ownerReferences:
          k:{"uid":"b54cda26-0000-4000-8000-000000000006"}: {}
      f:spec:
        f:automountServiceAccountToken: {}
        f:containers:
          k:{"name":"chroma"}:
            .: {}
            f:args: {}
            f:image: {}
            f:imagePullPolicy: {}
            f:livenessProbe:
              f:failureThreshold: {}
              f:httpGet:
                f:path: {}
                f:port: {}
              f:periodSeconds: {}
              f:timeoutSeconds: {}
            f:name: {}
            f:ports:
              k:{"containerPort":8000,"protocol":"TCP"}:
                .: {}
                f:containerPort: {}
                f:name: {}
                f:protocol: {}
            f:readinessProbe:
              f:failureThreshold: {}
              f:httpGet:
                f:path: {}
                f:port: {}
              f:periodSeconds: {}
              f:timeoutSeconds: {}
            f:securityContext:
              f:allowPrivilegeEscalation: {}
              f:capabilities:
                f:drop: {}
              f:readOnlyRootFilesystem: {}
            f:startupProbe:
              f:failureThreshold: {}
              f:httpGet:
                f:path: {}
                f:port: {}
              f:periodSeconds: {}
              f:timeoutSeconds: {}
            f:volumeMounts:
              k:{"mountPath":"/config.yaml"}:
                .: {}
                f:mountPath: {}
                f:name: {}
                f:readOnly: {}
                f:subPath: {}
              k:{"mountPath":"/data"}:
                .: {}
                f:mountPath: {}
                f:name: {}
              k:{"mountPath":"/tmp"}:
                .: {}
                f:mountPath: {}
                f:name: {}
        f:enableServiceLinks: {}
        f:restartPolicy: {}
        f:securityContext:
          f:fsGroup: {}
          f:fsGroupChangePolicy: {}
          f:runAsGroup: {}
          f:runAsNonRoot: {}
          f:runAsUser: {}
          f:seccompProfile:
            f:type: {}
        f:terminationGracePeriodSeconds: {}
        f:volumes:
          k:{"name":"config"}:
            .: {}
            f:configMap:
              f:name: {}
            f:name: {}
          k:{"name":"data"}:
            .: {}
            f:name: {}
            f:persistentVolumeClaim:
              f:claimName: {}
          k:{"name":"tmp"}:
            .: {}
            f:emptyDir: {}
            f:name: {}
    manager: apiextensions.crossplane.io/composed/736c3a022e6a99d9d94e87c9346e73f3b2a9900bf490e0c5dde536845564d48a
    operation: Apply
    time: "2026-01-01T00:00:00Z"
  - apiVersion: v1
    fieldsType: FieldsV1
    fieldsV1:
      f:spec:
        f:nodeName: {}
    manager: kube-scheduler
    operation: Update
    time: "2026-01-01T00:00:00Z"
  - apiVersion: v1
    fieldsType: FieldsV1
    fieldsV1:
      f:status:
        f:conditions:
          .: {}
          k:{"type":"PodScheduled"}:
            .: {}
            f:lastTransitionTime: {}
            f:status: {}
            f:type: {}
    manager: kube-scheduler
    operation: Update
    subresource: status
    time: "2026-01-01T00:00:00Z"
  - apiVersion: v1
    fieldsType: FieldsV1
    fieldsV1:
      f:status:
        f:conditions:
          k:{"type":"ContainersReady"}:
            .: {}
            f:lastTransitionTime: {}
            f:status: {}
            f:type: {}
          k:{"type":"Ready"}:
            .: {}
            f:lastTransitionTime: {}
            f:status: {}
            f:type: {}
        f:containerStatuses: {}
        f:phase: {}
    manager: kubelet
    operation: Update
    subresource: status
    time: "2026-01-01T00:00:01Z"
  name: demo-1
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: demo
    uid: b54cda26-0000-4000-8000-000000000006
  resourceVersion: "53"
  uid: 6a99b44c-0000-4000-8000-00000000000c
spec:
  automountServiceAccountToken: false
  containers:
  - args:
    - run
    - /config.yaml
    image: docker.io/chromadb/chroma:1.5.9
    imagePullPolicy: IfNotPresent
    livenessProbe:
      failureThreshold: 6
      httpGet:
        path: /api/v2/heartbeat
        port: http
      periodSeconds: 10
      timeoutSeconds: 5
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
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    startupProbe:
      failureThreshold: 600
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
  dnsPolicy: ClusterFirst
  enableServiceLinks: false
  nodeName: node-1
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
status:
  conditions:
  - lastTransitionTime: "2026-01-01T00:00:00Z"
    status: "True"
    type: PodScheduled
  - lastTransitionTime: "2026-01-01T00:00:01Z"
    status: "True"
    type: Ready
  - lastTransitionTime: "2026-01-01T00:00:01Z"
    status: "True"
    type: ContainersReady
  containerStatuses:
  - containerID: containerd://6a99b44c-0000-4000-8000-00000000000c-0
    image: docker.io/chromadb/chroma:1.5.9
    imageID: docker.io/chromadb/chroma:1.5.9
    name: chroma
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2026-01-01T00:00:00Z"
  phase: Running
---
apiVersion: kubernetes.m.crossplane.io/v1alpha1
kind: ProviderConfig
metadata:
  creationTimestamp: "2026-01-01T00:00:00Z"
  generation: 1
  name: default
  namespace: default
  resourceVersion: "3"
  uid: daa66d13-0000-4000-8000-000000000003
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    crossplane.io/composition-resource-name: service
  creationTimestamp: "2026-01-01T00:00:00Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: function-chroma
    app.kubernetes.io/name: chroma
    chroma.chromadotnet.org/chroma: demo
    crossplane.io/composite: demo
  managedFields:
  - apiVersion: v1
    fieldsType: FieldsV1
    fieldsV1:
      f:metadata:
        f:annotations:
          f:crossplane.io/composition-resource-name: {}
        f:labels:
          f:app.kubernetes.io/component: {}
          f:app.kubernetes.io/instance: {}
          f:app.kubernetes.io/managed-by: {}
          f:app.kubernetes.io/name: {}
          f:chroma.chromadotnet.org/chroma: {}
          f:crossplane.io/composite: {}
        f:ownerReferences:
          k:{"uid":"b54cda26-0000-4000-8000-000000000006"}: {}
      f:spec:
        f:ports:
          k:{"port":8000,"protocol":"TCP"}:
            .: {}
            f:name: {}
            f:port: {}
            f:protocol: {}
            f:targetPort: {}
        f:selector: {}
        f:type: {}
    manager: apiextensions.crossplane.io/composed/736c3a022e6a99d9d94e87c9346e73f3b2a9900bf490e0c5dde536845564d48a
    operation: Apply
    time: "2026-01-01T00:00:00Z"
  name: demo-rw
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: demo
    uid: b54cda26-0000-4000-8000-000000000006
  resourceVersion: "15"
  uid: 8ff34739-0000-4000-8000-000000000009
spec:
  clusterIP: 10.96.0.10
  internalTrafficPolicy: Cluster
  ports:
  - name: http
    port: 8000
    protocol: TCP
    targetPort: http
  selector:
    app.kubernetes.io/component: server
    chroma.chromadotnet.org/chroma: demo
  sessionAffinity: None
  type: ClusterIP
---
allowVolumeExpansion: true
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  annotations:
    storageclass.kubernetes.io/is-default-class: "true"
  creationTimestamp: "2026-01-01T00:00:00Z"
  generation: 1
  managedFields:
  - apiVersion: storage.k8s.io/v1
    fieldsType: FieldsV1
    fieldsV1:
      f:allowVolumeExpansion: {}
      f:metadata:
        f:annotations:
          f:storageclass.kubernetes.io/is-default-class: {}
      f:provisioner: {}
      f:volumeBindingMode: {}
    manager: kubectl-server-side-apply
    operation: Apply
    time: "2026-01-01T00:00:00Z"
  name: standard
  resourceVersion: "4"
  uid: 78dde6c4-0000-4000-8000-000000000004
provisioner: csi.example.org
volumeBindingMode: WaitForFirstConsumer
---
apiVersion: v1
count: 1
firstTimestamp: "2026-01-01T00:00:00Z"
involvedObject:
  kind: Chroma
  name: demo
  namespace: default
  uid: b54cda26-0000-4000-8000-000000000006
kind: Event
lastTimestamp: "2026-01-01T00:00:00Z"
message: 'Pipeline step "compose": The claim demo-1 is being created through provider-kubernetes.'
metadata:
  name: demo.0000
  namespace: default
reason: ClaimPending
type: Normal
---
apiVersion: v1
count: 2
firstTimestamp: "2026-01-01T00:00:00Z"
involvedObject:
  kind: Chroma
  name: demo
  namespace: default
  uid: b54cda26-0000-4000-8000-000000000006
kind: Event
lastTimestamp: "2026-01-01T00:00:00Z"
message: Composed resource "claim" is not yet ready
metadata:
  name: demo.0001
  namespace: default
reason: ComposeResources
type: Normal
---
apiVersion: v1
count: 1
firstTimestamp: "2026-01-01T00:00:00Z"
involvedObject:
  kind: Object
  name: demo-claim
  namespace: default
  uid: 538453d7-0000-4000-8000-000000000007
kind: Event
lastTimestamp: "2026-01-01T00:00:00Z"
message: Successfully requested creation of external resource
metadata:
  name: demo-claim.0002
  namespace: default
reason: CreatedExternalResource
type: Normal
---
apiVersion: v1
count: 1
firstTimestamp: "2026-01-01T00:00:00Z"
involvedObject:
  kind: Object
  name: demo-claim
  namespace: default
  uid: 538453d7-0000-4000-8000-000000000007
kind: Event
lastTimestamp: "2026-01-01T00:00:00Z"
message: Successfully requested update of external resource
metadata:
  name: demo-claim.0003
  namespace: default
reason: UpdatedExternalResource
type: Normal
---
apiVersion: v1
count: 1
firstTimestamp: "2026-01-01T00:00:00Z"
involvedObject:
  kind: Chroma
  name: demo
  namespace: default
  uid: b54cda26-0000-4000-8000-000000000006
kind: Event
lastTimestamp: "2026-01-01T00:00:00Z"
message: 'Pipeline step "compose": Recording on the claim that Chroma 1.5.9 is about
  to run. No Pod starts before that.'
metadata:
  name: demo.0004
  namespace: default
reason: LedgerPending
type: Normal
---
apiVersion: v1
count: 2
firstTimestamp: "2026-01-01T00:00:00Z"
involvedObject:
  kind: Object
  name: demo-ledger
  namespace: default
  uid: cc623a9b-0000-4000-8000-00000000000b
kind: Event
lastTimestamp: "2026-01-01T00:00:01Z"
message: Successfully requested update of external resource
metadata:
  name: demo-ledger.0005
  namespace: default
reason: UpdatedExternalResource
type: Normal
---
apiVersion: v1
count: 1
firstTimestamp: "2026-01-01T00:00:00Z"
involvedObject:
  kind: Chroma
  name: demo
  namespace: default
  uid: b54cda26-0000-4000-8000-000000000006
kind: Event
lastTimestamp: "2026-01-01T00:00:00Z"
message: 'Pipeline step "compose": Pod demo-1 is starting.'
metadata:
  name: demo.0006
  namespace: default
reason: PodStarting
type: Normal
---
apiVersion: v1
count: 8
firstTimestamp: "2026-01-01T00:00:00Z"
involvedObject:
  kind: Chroma
  name: demo
  namespace: default
  uid: b54cda26-0000-4000-8000-000000000006
kind: Event
lastTimestamp: "2026-01-01T00:00:00Z"
message: Composed resource "pod" is not yet ready
metadata:
  name: demo.0007
  namespace: default
reason: ComposeResources
type: Normal
---
apiVersion: v1
count: 1
firstTimestamp: "2026-01-01T00:00:00Z"
involvedObject:
  kind: Chroma
  name: demo
  namespace: default
  uid: b54cda26-0000-4000-8000-000000000006
kind: Event
lastTimestamp: "2026-01-01T00:00:00Z"
message: 'Pipeline step "compose": The server in Pod demo-1 runs, and does not answer
  its readiness probe. See: kubectl logs -n default demo-1'
metadata:
  name: demo.0008
  namespace: default
reason: PodNotReady
type: Normal
---
apiVersion: v1
count: 1
firstTimestamp: "2026-01-01T00:00:01Z"
involvedObject:
  kind: Chroma
  name: demo
  namespace: default
  uid: b54cda26-0000-4000-8000-000000000006
kind: Event
lastTimestamp: "2026-01-01T00:00:01Z"
message: 'Pipeline step "compose": Pod demo-1 is ready.'
metadata:
  name: demo.0009
  namespace: default
reason: PodReady
type: Normal
---
apiVersion: apiextensions.crossplane.io/v1
kind: CompositionRevision
metadata:
  name: chromas.chroma.chromadotnet.org-0000001
spec:
  compositeTypeRef:
    apiVersion: chroma.chromadotnet.org/v1alpha1
    kind: Chroma
  mode: Pipeline
  pipeline:
  - functionRef:
      name: function-chroma
    step: chroma
---
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata:
  name: function-chroma
spec:
  package: registry.example.org/function-chroma:v0.1.0
  runtimeConfigRef:
    name: default
status:
  conditions:
  - reason: ActivePackageRevision
    status: "True"
    type: Installed
  - reason: HealthyPackageRevision
    status: "True"
    type: Healthy
  currentRevision: function-chroma-abc
---
apiVersion: pkg.crossplane.io/v1
kind: FunctionRevision
metadata:
  name: function-chroma-abc
status:
  conditions:
  - reason: HealthyPackageRevision
    status: "True"
    type: RevisionHealthy
  - reason: HealthyPackageRevision
    status: "True"
    type: RuntimeHealthy
