access: no token is needed
apiVersion: plugin.chroma.chromadotnet.org/v1
attention: Downgrade
conditions:
- reason: WatchCircuitClosed
  since: "2026-01-01T00:00:01Z"
  status: "True"
  type: Responsive
- message: Pod demo-1 is ready.
  reason: PodReady
  since: "2026-01-01T00:00:01Z"
  status: "True"
  type: ServerReady
- message: 'Downgrade refused: this data was opened by Chroma 1.5.9, newer than Chroma
    1.5.8. Both versions return the same records and search results. To allow it:
    kubectl chroma allow downgrade demo -n default'
  reason: Downgrade
  since: "2026-01-01T00:00:01Z"
  status: "True"
  type: UpgradeBlocked
- reason: ReconcileSuccess
  since: "2026-01-01T00:00:01Z"
  status: "True"
  type: Synced
- reason: Available
  since: "2026-01-01T00:00:01Z"
  status: "True"
  type: Ready
created: "2026-01-01T00:00:00Z"
crossplane:
  composition: chromas.chroma.chromadotnet.org
  function:
    healthy: "True"
    installed: "True"
    name: function-chroma
    package: registry.example.org/function-chroma:v0.1.0
  revision: chromas.chroma.chromadotnet.org-0000001
data:
  format: C
  product: chroma
  record: cc623a9b-0000-4000-8000-00000000000b/3
  version: 1.5.9
  versions:
    chroma: 1.5.9
decision:
- message: Pod demo-1 is ready.
  reason: PodReady
  status: "True"
  type: ServerReady
- message: 'Downgrade refused: this data was opened by Chroma 1.5.9, newer than Chroma
    1.5.8. Both versions return the same records and search results. To allow it:
    kubectl chroma allow downgrade demo -n default'
  reason: Downgrade
  status: "True"
  type: UpgradeBlocked
endpoint: http://demo-rw.default.svc:8000
events:
- count: 1
  last: "2026-01-01T00:00:00Z"
  message: provider-kubernetes is creating PVC demo-1.
  object: Chroma demo
  reason: PVCPending
- count: 2
  last: "2026-01-01T00:00:00Z"
  message: Composed resource "pvc" is not yet ready
  object: Chroma demo
  reason: ComposeResources
- count: 1
  last: "2026-01-01T00:00:00Z"
  message: Successfully requested creation of external resource
  object: Object demo-pvc
  reason: CreatedExternalResource
- count: 1
  last: "2026-01-01T00:00:00Z"
  message: Successfully requested update of external resource
  object: Object demo-pvc
  reason: UpdatedExternalResource
- count: 1
  last: "2026-01-01T00:00:00Z"
  message: Pod demo-1 is starting.
  object: Chroma demo
  reason: PodStarting
- count: 6
  last: "2026-01-01T00:00:00Z"
  message: Composed resource "pod" is not yet ready
  object: Chroma demo
  reason: ComposeResources
- count: 2
  last: "2026-01-01T00:00:01Z"
  message: Successfully requested update of external resource
  object: Object demo-version-record
  reason: UpdatedExternalResource
- count: 1
  last: "2026-01-01T00:00:01Z"
  message: Pod demo-1 is ready.
  object: Chroma demo
  reason: PodReady
- count: 1
  last: "2026-01-01T00:00:01Z"
  message: 'Downgrade refused: this data was opened by Chroma 1.5.9, newer than Chroma
    1.5.8. Both versions return the same records and search results. To allow it:
    kubectl chroma allow downgrade demo -n default'
  object: Chroma demo
  reason: Downgrade
  warning: true
headline: 'docker.io/chromadb/chroma:1.5.9 runs. Downgrade refused: this data was
  opened by Chroma 1.5.9, newer than Chroma 1.5.8. Both versions return the same records
  and search results.'
healthy: true
image:
  lastReady: docker.io/chromadb/chroma:1.5.9
  recovery: docker.io/chromadb/chroma:1.5.9
  running: docker.io/chromadb/chroma:1.5.9
  wanted: docker.io/chromadb/chroma:1.5.8
kind: Status
mode: single-node
name: demo
namespace: default
network:
  audience: Namespace
  message: only Pods in namespace default can connect
nextSteps:
- command: kubectl chroma allow downgrade demo -n default
  why: To allow it
- command: kubectl chroma upgrade apply demo -n default --image docker.io/chromadb/chroma:1.5.9
  why: To keep the running version
of: Chroma
phase: Ready
pod:
  created: "2026-01-01T00:00:00Z"
  name: demo-1
  node: node-1
  phase: Running
  ready: true
  restarts: 0
pvc:
  capacity: 10Gi
  name: demo-1
  phase: Bound
  policy: Retain
  policyInEffect: Retain
  requested: 10Gi
  storageClass: standard
  uid: cc623a9b-0000-4000-8000-00000000000b
resources:
- object: ConfigMap demo-config
  role: config
  state: exists
- object: NetworkPolicy demo-access
  role: network-policy
  state: exists
- object: Pod demo-1
  role: pod
  state: ready
- object: Object demo-pvc
  role: pvc
  state: 'not ready: Creating'
- object: Service demo-rw
  role: service
  state: exists
- object: Object demo-version-record
  role: version-record
  state: exists
