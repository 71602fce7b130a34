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
  creationTimestamp: "2026-01-01T00:45:00Z"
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
          k:{"uid":"538453d7-0000-4000-8000-000000000007"}: {}
    manager: apiextensions.crossplane.io/composed/736c3a022e6a99d9d94e87c9346e73f3b2a9900bf490e0c5dde536845564d48a
    operation: Apply
    time: "2026-01-01T00:45:00Z"
  name: demo-config
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: demo
    uid: 538453d7-0000-4000-8000-000000000007
  resourceVersion: "16"
  uid: f1bbcd88-0000-4000-8000-000000000008
---
apiVersion: kubernetes.m.crossplane.io/v1alpha1
kind: Object
metadata:
  annotations:
    crossplane.io/composition-resource-name: pvc
    crossplane.io/external-create-pending: "2026-01-01T00:45:00Z"
    crossplane.io/external-create-succeeded: "2026-01-01T00:45:00Z"
  creationTimestamp: "2026-01-01T00:45:00Z"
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
          k:{"uid":"538453d7-0000-4000-8000-000000000007"}:
            .: {}
            f:apiVersion: {}
            f:blockOwnerDeletion: {}
            f:controller: {}
            f:kind: {}
            f:name: {}
            f:uid: {}
      f:spec:
        f:forProvider:
          f:manifest:
            f:apiVersion: {}
            f:kind: {}
            f:metadata:
              f:annotations:
                .: {}
                f:argocd.argoproj.io/compare-options: {}
                f:argocd.argoproj.io/sync-options: {}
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
    time: "2026-01-01T00:45:00Z"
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
    time: "2026-01-01T00:45:00Z"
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
                f:argocd.argoproj.io/compare-options: {}
                f:argocd.argoproj.io/sync-options: {}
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
    time: "2026-01-01T00:45:00Z"
  name: demo-pvc
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: demo
    uid: 538453d7-0000-4000-8000-000000000007
  resourceVersion: "32"
  uid: 8ff34739-0000-4000-8000-000000000009
spec:
  forProvider:
    manifest:
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        annotations:
          argocd.argoproj.io/compare-options: IgnoreExtraneous
          argocd.argoproj.io/sync-options: Prune=false,Delete=false
          chroma.chromadotnet.org/created-for: 538453d7-0000-4000-8000-000000000007/2026-01-01T00:45:00Z
        labels:
          app.kubernetes.io/component: server
          app.kubernetes.io/instance: demo
          app.kubernetes.io/managed-by: chroma-operator
          app.kubernetes.io/name: chroma
          chroma.chromadotnet.org/chroma: demo
        name: demo-1
        namespace: default
        uid: cc623a9b-0000-4000-8000-00000000000b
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
          argocd.argoproj.io/compare-options: IgnoreExtraneous
          argocd.argoproj.io/sync-options: Prune=false,Delete=false
          chroma.chromadotnet.org/created-for: 538453d7-0000-4000-8000-000000000007/2026-01-01T00:45:00Z
        creationTimestamp: "2026-01-01T00:45:00Z"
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
                f:argocd.argoproj.io/compare-options: {}
                f:argocd.argoproj.io/sync-options: {}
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
          manager: provider-kubernetes/demo-pvc
          operation: Apply
          time: "2026-01-01T00:45:00Z"
        name: demo-1
        namespace: default
        resourceVersion: "31"
        uid: cc623a9b-0000-4000-8000-00000000000b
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
  - lastTransitionTime: "2026-01-01T00:45:00Z"
    observedGeneration: 1
    reason: Creating
    status: "False"
    type: Ready
  - lastTransitionTime: "2026-01-01T00:45:00Z"
    observedGeneration: 2
    reason: ReconcileSuccess
    status: "True"
    type: Synced
---
apiVersion: kubernetes.m.crossplane.io/v1alpha1
kind: Object
metadata:
  annotations:
    chroma.chromadotnet.org/reconcile-request: "45"
    crossplane.io/composition-resource-name: version-record
  creationTimestamp: "2026-01-01T00:45:00Z"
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
          f:chroma.chromadotnet.org/reconcile-request: {}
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
          k:{"uid":"538453d7-0000-4000-8000-000000000007"}:
            .: {}
            f:apiVersion: {}
            f:blockOwnerDeletion: {}
            f:controller: {}
            f:kind: {}
            f:name: {}
            f:uid: {}
      f:spec:
        f:forProvider:
          f:manifest:
            f:apiVersion: {}
            f:kind: {}
            f:metadata:
              f:annotations:
                .: {}
                f:chroma.chromadotnet.org/data-ahead: {}
                f:chroma.chromadotnet.org/data-incidents-settled: {}
                f:chroma.chromadotnet.org/data-product: {}
                f:chroma.chromadotnet.org/data-ready: {}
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
    time: "2026-01-01T00:45:01Z"
  - apiVersion: kubernetes.m.crossplane.io/v1alpha1
    fieldsType: FieldsV1
    fieldsV1:
      f:metadata:
        f:finalizers:
          .: {}
          v:"finalizer.managedresource.crossplane.io": {}
    manager: crossplane-kubernetes-provider
    operation: Update
    time: "2026-01-01T00:45:00Z"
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
                f:argocd.argoproj.io/compare-options: {}
                f:argocd.argoproj.io/sync-options: {}
                f:chroma.chromadotnet.org/created-for: {}
                f:chroma.chromadotnet.org/data-ahead: {}
                f:chroma.chromadotnet.org/data-incidents-settled: {}
                f:chroma.chromadotnet.org/data-product: {}
                f:chroma.chromadotnet.org/data-ready: {}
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
    time: "2026-01-01T00:45:01Z"
  name: demo-version-record
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: demo
    uid: 538453d7-0000-4000-8000-000000000007
  resourceVersion: "62"
  uid: 6a99b44c-0000-4000-8000-00000000000c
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
          chroma.chromadotnet.org/data-record: cc623a9b-0000-4000-8000-00000000000b/3
          chroma.chromadotnet.org/data-schema: "1"
          chroma.chromadotnet.org/data-version: 1.5.9
          chroma.chromadotnet.org/data-version-unknown: ""
          chroma.chromadotnet.org/data-versions: chroma=1.5.9
          chroma.chromadotnet.org/recovery-image: docker.io/chromadb/chroma:1.5.9
        name: demo-1
        namespace: default
        uid: cc623a9b-0000-4000-8000-00000000000b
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
          argocd.argoproj.io/compare-options: IgnoreExtraneous
          argocd.argoproj.io/sync-options: Prune=false,Delete=false
          chroma.chromadotnet.org/created-for: 538453d7-0000-4000-8000-000000000007/2026-01-01T00:45:00Z
          chroma.chromadotnet.org/data-ahead: ""
          chroma.chromadotnet.org/data-incidents-settled: ""
          chroma.chromadotnet.org/data-product: chroma
          chroma.chromadotnet.org/data-ready: chroma=1.5.9
          chroma.chromadotnet.org/data-record: cc623a9b-0000-4000-8000-00000000000b/3
          chroma.chromadotnet.org/data-schema: "1"
          chroma.chromadotnet.org/data-version: 1.5.9
          chroma.chromadotnet.org/data-version-unknown: ""
          chroma.chromadotnet.org/data-versions: chroma=1.5.9
          chroma.chromadotnet.org/recovery-image: docker.io/chromadb/chroma:1.5.9
          volume.kubernetes.io/selected-node: node-1
        creationTimestamp: "2026-01-01T00:45:00Z"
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
                f:argocd.argoproj.io/compare-options: {}
                f:argocd.argoproj.io/sync-options: {}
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
          manager: provider-kubernetes/demo-pvc
          operation: Apply
          time: "2026-01-01T00:45:00Z"
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                f:chroma.chromadotnet.org/data-ahead: {}
                f:chroma.chromadotnet.org/data-incidents-settled: {}
                f:chroma.chromadotnet.org/data-product: {}
                f:chroma.chromadotnet.org/data-ready: {}
                f:chroma.chromadotnet.org/data-record: {}
                f:chroma.chromadotnet.org/data-schema: {}
                f:chroma.chromadotnet.org/data-version: {}
                f:chroma.chromadotnet.org/data-version-unknown: {}
                f:chroma.chromadotnet.org/data-versions: {}
                f:chroma.chromadotnet.org/recovery-image: {}
          manager: provider-kubernetes/demo-version-record
          operation: Apply
          time: "2026-01-01T00:45:01Z"
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:volumeName: {}
          manager: kube-controller-manager
          operation: Update
          time: "2026-01-01T00:45:00Z"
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
          time: "2026-01-01T00:45:00Z"
        - apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                f:volume.kubernetes.io/selected-node: {}
          manager: kube-scheduler
          operation: Update
          time: "2026-01-01T00:45:00Z"
        name: demo-1
        namespace: default
        resourceVersion: "61"
        uid: cc623a9b-0000-4000-8000-00000000000b
      spec:
        accessModes:
        - ReadWriteOnce
        resources:
          requests:
            storage: 10Gi
        storageClassName: standard
        volumeMode: Filesystem
        volumeName: pvc-cc623a9b-0000-4000-8000-00000000000b
      status:
        accessModes:
        - ReadWriteOnce
        capacity:
          storage: 10Gi
        phase: Bound
  conditions:
  - lastTransitionTime: "2026-01-01T00:45:01Z"
    observedGeneration: 2
    reason: ReconcileSuccess
    status: "True"
    type: Synced
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    chroma.chromadotnet.org/config: |
      persist_path: /data
      port: 8000
      stdout_tracing: true
    chroma.chromadotnet.org/data-before: '{"dataRecord":"cc623a9b-0000-4000-8000-00000000000b/0","dataSchema":1}'
    chroma.chromadotnet.org/user-hash: 9710cf9f3ef55dba
    chroma.chromadotnet.org/wanted-image: docker.io/chromadb/chroma:1.5.9
    chroma.chromadotnet.org/wanted-product: chroma
    crossplane.io/composition-resource-name: pod
  creationTimestamp: "2026-01-01T00:45:00Z"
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
          f:chroma.chromadotnet.org/config: {}
          f:chroma.chromadotnet.org/data-before: {}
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
          k:{"uid":"538453d7-0000-4000-8000-000000000007"}: {}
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
            f:resources:
              f:limits:
                f:memory: {}
              f:requests:
                f:cpu: {}
                f:memory: {}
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
          k:{"name":"watch"}:
            .: {}
            f:args: {}
            f:command: {}
            f:image: {}
            f:name: {}
            f:ports:
              k:{"containerPort":8001,"protocol":"TCP"}:
                .: {}
                f:containerPort: {}
                f:name: {}
                f:protocol: {}
            f:resources:
              f:limits:
                f:cpu: {}
                f:memory: {}
              f:requests:
                f:cpu: {}
                f:memory: {}
            f:securityContext:
              f:allowPrivilegeEscalation: {}
              f:capabilities:
                f:drop: {}
              f:readOnlyRootFilesystem: {}
            f:volumeMounts:
              k:{"mountPath":"/data"}:
                .: {}
                f:mountPath: {}
                f:name: {}
              k:{"mountPath":"/tmp"}:
                .: {}
                f:mountPath: {}
                f:name: {}
        f:enableServiceLinks: {}
        f:initContainers:
          k:{"name":"prepare"}:
            .: {}
            f:args: {}
            f:command: {}
            f:image: {}
            f:name: {}
            f:resources:
              f:limits:
                f:memory: {}
              f:requests:
                f:cpu: {}
                f:memory: {}
            f:securityContext:
              f:allowPrivilegeEscalation: {}
              f:capabilities:
                f:drop: {}
              f:readOnlyRootFilesystem: {}
            f:volumeMounts:
              k:{"mountPath":"/data"}:
                .: {}
                f:mountPath: {}
                f:name: {}
              k:{"mountPath":"/tmp"}:
                .: {}
                f:mountPath: {}
                f:name: {}
        f:restartPolicy: {}
        f:securityContext:
          f:fsGroup: {}
          f:fsGroupChangePolicy: {}
          f:runAsGroup: {}
          f:runAsNonRoot: {}
          f:runAsUser: {}
          f:seccompProfile:
            f:type: {}
        f:shareProcessNamespace: {}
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
    time: "2026-01-01T00:45:00Z"
  - apiVersion: v1
    fieldsType: FieldsV1
    fieldsV1:
      f:spec:
        f:nodeName: {}
    manager: kube-scheduler
    operation: Update
    time: "2026-01-01T00:45:00Z"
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
    time: "2026-01-01T00:45:00Z"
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
          k:{"type":"PodReadyToStartContainers"}:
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
        f:initContainerStatuses: {}
        f:phase: {}
    manager: kubelet
    operation: Update
    subresource: status
    time: "2026-01-01T00:45:01Z"
  name: demo-1
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: demo
    uid: 538453d7-0000-4000-8000-000000000007
  resourceVersion: "56"
  uid: 08d12dfd-0000-4000-8000-00000000000d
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
  - args:
    - watch
    - --folder=/data
    command:
    - /agent
    image: ghcr.io/function-chroma/function-chroma:v0.1.0
    imagePullPolicy: IfNotPresent
    name: watch
    ports:
    - containerPort: 8001
      name: agent
      protocol: TCP
    resources:
      limits:
        cpu: 100m
        memory: 64Mi
      requests:
        cpu: 100m
        memory: 64Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
    volumeMounts:
    - mountPath: /data
      name: data
    - mountPath: /tmp
      name: tmp
  dnsPolicy: ClusterFirst
  enableServiceLinks: false
  initContainers:
  - args:
    - prepare
    - --folder=/data
    - --pvc=cc623a9b-0000-4000-8000-00000000000b
    - --version=chroma=1.5.9
    command:
    - /agent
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
status:
  conditions:
  - lastTransitionTime: "2026-01-01T00:45:00Z"
    status: "True"
    type: PodScheduled
  - lastTransitionTime: "2026-01-01T00:45:01Z"
    status: "True"
    type: Ready
  - lastTransitionTime: "2026-01-01T00:45:01Z"
    status: "True"
    type: ContainersReady
  - lastTransitionTime: "2026-01-01T00:45:00Z"
    status: "True"
    type: PodReadyToStartContainers
  containerStatuses:
  - containerID: containerd://08d12dfd-0000-4000-8000-00000000000d-0
    image: docker.io/chromadb/chroma:1.5.9
    imageID: docker.io/chromadb/chroma:1.5.9
    name: chroma
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2026-01-01T00:45:00Z"
  - image: ghcr.io/function-chroma/function-chroma:v0.1.0
    name: watch
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2026-01-01T00:45:00Z"
  initContainerStatuses:
  - image: ghcr.io/function-chroma/function-chroma:v0.1.0
    name: prepare
    ready: true
    restartCount: 0
    started: true
    state:
      terminated:
        exitCode: 0
        finishedAt: "2026-01-01T00:45:00Z"
        message: '{"state":"Empty"}'
        reason: Completed
        startedAt: "2026-01-01T00:45:00Z"
  phase: Running
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    crossplane.io/composition-resource-name: service
  creationTimestamp: "2026-01-01T00:45:00Z"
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
          k:{"uid":"538453d7-0000-4000-8000-000000000007"}: {}
      f:spec:
        f:ports:
          k:{"port":8000,"protocol":"TCP"}:
            .: {}
            f:name: {}
            f:port: {}
            f:protocol: {}
            f:targetPort: {}
        f:publishNotReadyAddresses: {}
        f:selector: {}
        f:type: {}
    manager: apiextensions.crossplane.io/composed/736c3a022e6a99d9d94e87c9346e73f3b2a9900bf490e0c5dde536845564d48a
    operation: Apply
    time: "2026-01-01T00:45:00Z"
  name: demo-rw
  namespace: default
  ownerReferences:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Chroma
    name: demo
    uid: 538453d7-0000-4000-8000-000000000007
  resourceVersion: "18"
  uid: 2e2ac0ea-0000-4000-8000-00000000000a
spec:
  clusterIP: 10.96.0.10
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
