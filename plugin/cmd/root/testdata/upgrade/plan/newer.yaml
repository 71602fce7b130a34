apiVersion: plugin.chroma.chromadotnet.org/v1
clients:
  message: Requests fail during the restart. With spec.gateway, they would wait.
  outcome: Fail
down: 0
from: docker.io/chromadb/chroma:1.5.9
kind: UpgradePlan
name: demo
namespace: default
nextSteps:
- why: Back up PVC demo-1 first.
- command: kubectl chroma upgrade apply -n default demo --image docker.io/chromadb/chroma:1.5.10
    --wait
  why: To change the image
notes:
- 'restore to a second, erasure, the guard against inherited data and the protection
  against power failures may end: this release does not know the data format of Chroma
  1.5.10. After the upgrade, check the condition DataIntact'
recorded: Chroma 1.5.10
replaced: true
runs: docker.io/chromadb/chroma:1.5.10
steps:
- at: 0
  conditions:
  - message: Pod demo-1 is ready.
    reason: PodReady
    status: "True"
    type: ServerReady
  - message: Chroma 1.5.10 starts when PVC demo-1 has its version record.
    reason: VersionRecordPending
    status: "False"
    type: UpgradeBlocked
  object: Chroma default/demo
  pass: 1
  status:
  - 'dataAhead: [chroma]'
  - 'dataRecord: cc623a9b-0000-4000-8000-00000000000b/5'
  - 'dataVersion: 1.5.10'
  - 'dataVersions.chroma: 1.5.10'
  - 'recoveryImage: docker.io/chromadb/chroma:1.5.10'
  writes:
  - changes:
    - provider-kubernetes reconciles it at once
    - 'spec.forProvider.manifest.metadata.annotations.chroma.chromadotnet.org/data-ahead:
      "" -> chroma'
    - 'spec.forProvider.manifest.metadata.annotations.chroma.chromadotnet.org/data-record:
      cc623a9b-0000-4000-8000-00000000000b/3 -> cc623a9b-0000-4000-8000-00000000000b/5'
    - 'spec.forProvider.manifest.metadata.annotations.chroma.chromadotnet.org/data-version:
      1.5.9 -> 1.5.10'
    - 'spec.forProvider.manifest.metadata.annotations.chroma.chromadotnet.org/data-versions:
      chroma=1.5.9 -> chroma=1.5.10'
    - 'spec.forProvider.manifest.metadata.annotations.chroma.chromadotnet.org/recovery-image:
      docker.io/chromadb/chroma:1.5.9 -> docker.io/chromadb/chroma:1.5.10'
    object: Object default/demo-version-record
    role: version-record
    verb: changes
- at: 0
  quiet: 1
- at: 0
  conditions:
  - message: Pod demo-1 is stopping. The function creates the next Pod after that.
    reason: PodTerminating
    status: "False"
    type: ServerReady
  - message: No change is blocked.
    reason: NotBlocked
    status: "False"
    type: UpgradeBlocked
  object: Chroma default/demo
  pass: 3
  status:
  - 'phase: Updating'
  writes:
  - object: Pod default/demo-1
    role: pod
    verb: deletes
- at: 1.1
  quiet: 4
- at: 1.6
  by: kubelet
  change: removed Pod default/demo-1
  object: Pod default/demo-1
- at: 1.7
  conditions:
  - message: Pod demo-1 is starting.
    reason: PodStarting
    status: "False"
    type: ServerReady
  object: Chroma default/demo
  pass: 8
  writes:
  - object: Pod default/demo-1
    role: pod
    verb: creates
- at: 1.7
  quiet: 3
- at: 1.7
  by: kubelet
  change: 'Pod default/demo-1: Ready=False'
  object: Pod default/demo-1
- at: 2.2
  quiet: 2
- at: 2.7
  by: kubelet
  change: 'Pod default/demo-1: Ready=True'
  object: Pod default/demo-1
- at: 2.7
  conditions:
  - message: Pod demo-1 is ready.
    reason: PodReady
    status: "True"
    type: ServerReady
  object: Chroma default/demo
  pass: 14
  status:
  - 'dataAhead: (none)'
  - 'dataRecord: cc623a9b-0000-4000-8000-00000000000b/6'
  - 'image: docker.io/chromadb/chroma:1.5.10'
  - 'lastReadySpec: {"image":"docker.io/chromadb/chroma:1.5.10","imagePullPolicy":"IfNotPresent"}'
  - 'phase: Ready'
  writes:
  - changes:
    - provider-kubernetes reconciles it at once
    - 'spec.forProvider.manifest.metadata.annotations.chroma.chromadotnet.org/data-ahead:
      chroma -> ""'
    - 'spec.forProvider.manifest.metadata.annotations.chroma.chromadotnet.org/data-ready:
      chroma=1.5.9 -> chroma=1.5.10'
    - 'spec.forProvider.manifest.metadata.annotations.chroma.chromadotnet.org/data-record:
      cc623a9b-0000-4000-8000-00000000000b/5 -> cc623a9b-0000-4000-8000-00000000000b/6'
    object: Object default/demo-version-record
    role: version-record
    verb: changes
- at: 137.4
  quiet: 10
to: docker.io/chromadb/chroma:1.5.10
trial: not tested
up: 2.7
wayBack: 'Nobody has tested this downgrade: the older server may not start, or may
  read the data wrongly. To allow it: kubectl chroma allow format-downgrade demo -n
  default --image docker.io/chromadb/chroma:1.5.9'
