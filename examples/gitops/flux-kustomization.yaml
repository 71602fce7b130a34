# Health checks for Flux. Copy retryInterval, wait, timeout and healthCheckExprs into the Kustomization that has your Chromas: see docs/guides/gitops.md.
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: chromas
  namespace: flux-system
spec:
  interval: 10m
  # A failed check is repeated soon, because a Secret can follow a moment after its Chroma.
  retryInterval: 30s
  path: ./chromas
  prune: true
  sourceRef: {kind: GitRepository, name: flux-system}
  wait: true
  # A new version migrates the data before it answers.
  timeout: 10m
  # Flux compares status.observedGeneration first. Then it uses the first true expression of inProgress, failed and current.
  healthCheckExprs:
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    kind: Chroma
    inProgress: &unreconciled |
      has(metadata.deletionTimestamp) ||
      metadata.?annotations[?'crossplane.io/paused'].orValue('') == 'true' ||
      !status.?conditions.orValue([]).exists(c, c.type == 'Synced' && c.?observedGeneration.orValue(0) == metadata.generation)
    failed: &failed |
      status.conditions.exists(c, c.reason in ['AccessNeedsSecrets', 'BackupNeedsSecret', 'GatewayNeedsSecret', 'SecretNotFound']) ||
      metadata.?annotations[?'chroma.chromadotnet.org/compact'].orValue('') != '' &&
        status.conditions.exists(c, c.type == 'Compacted' && c.status == 'False') ||
      status.conditions.exists(c, c.type == 'DataRestored' && c.reason in ['RestoreBlocked', 'RestoreIncomplete', 'DataMissing']) ||
      status.?phase.orValue('') == 'Failed' ||
      status.conditions.exists(c,
        c.type == 'Synced' && c.status == 'False' ||
        c.type == 'ServerReady' && c.reason in ['FatalError', 'PodNotReady'] ||
        c.type == 'UpgradeBlocked' && c.status == 'True' && !(c.reason in ['Observing', 'PVCReplacing', 'VersionRecordPending', 'WaitingForChecks'])) ||
      status.conditions.exists(c, c.type in ['ServerReady', 'UpgradeBlocked'] && c.reason == 'WaitingForChecks') &&
        status.conditions.exists(c, c.type in ['PostgresReady', 'ObjectStorageReady'] && c.status == 'False') ||
      status.?phase.orValue('') in ['Ready', 'Hibernated'] &&
        !status.conditions.exists(c, c.type == 'UpgradeBlocked' && c.reason in ['Observing', 'PVCReplacing', 'VersionRecordPending', 'WaitingForChecks']) &&
        status.conditions.exists(c, c.type in ['BackupReady', 'ContinuousBackupReady', 'DataIntact', 'GatewayReady', 'ClientsReady'] &&
          c.status == 'False' && !(c.reason in ['LogIncomplete', 'ClientSecretsPending']))
    current: &current |
      !status.conditions.exists(c, c.type in ['DataRestored', 'ClientsReady'] && c.status == 'False') &&
      status.?phase.orValue('') in ['Ready', 'Hibernated'] &&
      !(status.phase == 'Ready' && status.conditions.exists(c, c.reason == 'CompactPending')) &&
      !status.conditions.exists(c, c.type == 'GatewayReady' && c.reason in ['GatewayStarting', 'GatewayBudgetPending']) &&
      status.conditions.exists(c, c.type == 'UpgradeBlocked' && !(c.reason in ['Observing', 'PVCReplacing', 'VersionRecordPending', 'WaitingForChecks']))
  # Only for the claim variant.
  - apiVersion: chroma.chromadotnet.org/v1alpha1
    kind: XChroma
    inProgress: *unreconciled
    failed: *failed
    current: *current
  - apiVersion: vald.vdaas.org/v1
    kind: ValdOperatorRelease
    inProgress: *unreconciled
    # The phases after the current one keep their old conditions.
    failed: |
      status.conditions.exists(c, c.reason == 'BackupNeedsSecret') ||
      status.conditions.exists(c, c.type == 'DataRestored' && c.reason in ['RestoreBlocked', 'RestoreIncomplete']) ||
      status.conditions.exists(c, c.status == 'False' && (
        c.type in ['Synced', 'WaitingClusterCreate'] ||
        c.type in ['WaitingCreateVrs', 'Completed'] && status.phase != 'WaitingClusterCreate')) ||
      status.?phase.orValue('') == 'Completed' &&
        status.conditions.exists(c,
          c.type == 'ServerReady' && c.reason in ['NodeLost', 'NoNodeWithLabels', 'NoSuchStorageClass', 'ValdPodFailing'] ||
          c.type == 'UpgradeBlocked' && c.status == 'True' ||
          c.type == 'BackupReady' && c.status == 'False' ||
          c.type == 'SwitchPending' && c.reason == 'OldClusterUnreachable')
    current: |
      !status.conditions.exists(c, c.type in ['DataRestored', 'ClientsReady'] && c.status == 'False') &&
      status.?phase.orValue('') == 'Completed' &&
      !status.conditions.exists(c, c.type == 'ServerReady' && c.reason in ['ValdNotReady', 'ValdUpdating', 'ValdNotObserved'])
