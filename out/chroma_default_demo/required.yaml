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
