# promtool test rules: each alert fires, and not before its time.
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - name: ChromaDown
    interval: 1m
    input_series:
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="demo", type="ServerReady", status="False", reason="PodNotReady"}'
        values: 0x2 stale
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="demo", type="ServerReady", status="False", reason="CrashLoopBackOff"}'
        values: _x3 0x20
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="asleep", type="ServerReady", status="False", reason="Hibernated"}'
        values: 0x20
      - series: 'kube_chroma_status_phase{namespace="apps", chroma="asleep", phase="Hibernated"}'
        values: 1x20
    alert_rule_test:
      - {eval_time: 4m, alertname: ChromaDown}
      - eval_time: 5m
        alertname: ChromaDown
        exp_alerts:
          - exp_labels: {severity: critical, namespace: apps, chroma: demo}
            exp_annotations:
              summary: "Chroma apps/demo is down"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/monitoring.md#chromadown
  - name: ChromaDataDamaged
    interval: 1m
    input_series:
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="demo", type="DataIntact", status="False", reason="IndexDamaged"}'
        values: 0x5
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="empty", type="DataIntact", status="False", reason="DataMissing"}'
        values: 0x5
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="other", type="DataIntact", status="False", reason="LogIncomplete"}'
        values: 0x5
    alert_rule_test:
      - eval_time: 0m
        alertname: ChromaDataDamaged
        exp_alerts:
          - exp_labels: {severity: critical, namespace: apps, chroma: demo, type: DataIntact, status: "False", reason: IndexDamaged}
            exp_annotations:
              summary: "Data of Chroma apps/demo is damaged or missing: IndexDamaged"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/monitoring.md#chromadatadamaged
          - exp_labels: {severity: critical, namespace: apps, chroma: empty, type: DataIntact, status: "False", reason: DataMissing}
            exp_annotations:
              summary: "Data of Chroma apps/empty is damaged or missing: DataMissing"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/monitoring.md#chromadatadamaged
  - name: ChromaVolumeAlmostFull
    interval: 1m
    input_series:
      - series: 'chroma_volume_size_bytes{namespace="apps", chroma="demo"}'
        values: 1000x30
      - series: 'chroma_volume_free_bytes{namespace="apps", chroma="demo"}'
        values: 200x4 150x25
    alert_rule_test:
      - {eval_time: 19m, alertname: ChromaVolumeAlmostFull}
      - eval_time: 20m
        alertname: ChromaVolumeAlmostFull
        exp_alerts:
          - exp_labels: {severity: warning, namespace: apps, chroma: demo}
            exp_annotations:
              summary: "The volume of Chroma apps/demo is 85% full"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/monitoring.md#chromavolumealmostfull
  - name: ChromaBackupOverdue
    interval: 1m
    input_series:
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="demo", type="BackupReady", status="False", reason="BackupOverdue"}'
        values: 0x20
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="other", type="BackupReady", status="Unknown", reason="BackupDisabled"}'
        values: 0x20
    alert_rule_test:
      - {eval_time: 14m, alertname: ChromaBackupOverdue}
      - eval_time: 15m
        alertname: ChromaBackupOverdue
        exp_alerts:
          - exp_labels: {severity: warning, namespace: apps, chroma: demo, type: BackupReady, status: "False", reason: BackupOverdue}
            exp_annotations:
              summary: "Chroma apps/demo has no recent backup: BackupOverdue"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/monitoring.md#chromabackupoverdue
  - name: ChromaBackupOverdue while the reason changes
    interval: 1m
    input_series:
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="demo", type="BackupReady", status="False", reason="BackupFailed"}'
        values: 0x9 stale
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="demo", type="BackupReady", status="False", reason="BackupIncomplete"}'
        values: _x10 0x10
      # A backup of this Chroma succeeded between two failures.
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="other", type="BackupReady", status="False", reason="BackupFailed"}'
        values: 0x4 stale _x4 0x10
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="other", type="BackupReady", status="True", reason="BackupSucceeded"}'
        values: _x5 1x4 stale
    alert_rule_test:
      - eval_time: 16m
        alertname: ChromaBackupOverdue
        exp_alerts:
          - exp_labels: {severity: warning, namespace: apps, chroma: demo, type: BackupReady, status: "False", reason: BackupIncomplete}
            exp_annotations:
              summary: "Chroma apps/demo has no recent backup: BackupIncomplete"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/monitoring.md#chromabackupoverdue
  - name: ChromaUpgradeBlocked
    interval: 1m
    input_series:
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="demo", type="UpgradeBlocked", status="True", reason="Downgrade"}'
        values: 1x20
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="other", type="UpgradeBlocked", status="False", reason="NotBlocked"}'
        values: 0x20
    alert_rule_test:
      - {eval_time: 14m, alertname: ChromaUpgradeBlocked}
      - eval_time: 15m
        alertname: ChromaUpgradeBlocked
        exp_alerts:
          - exp_labels: {severity: warning, namespace: apps, chroma: demo, type: UpgradeBlocked, status: "True", reason: Downgrade}
            exp_annotations:
              summary: "A change of Chroma apps/demo is blocked: Downgrade"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/monitoring.md#chromaupgradeblocked
  - name: CrossplaneDown
    interval: 1m
    input_series:
      - series: 'kube_deployment_status_replicas_available{namespace="crossplane-system", deployment="crossplane"}'
        values: 1 0x10
    alert_rule_test:
      - {eval_time: 5m, alertname: CrossplaneDown}
      - eval_time: 6m
        alertname: CrossplaneDown
        exp_alerts:
          - exp_labels: {severity: critical, namespace: crossplane-system, deployment: crossplane}
            exp_annotations:
              summary: "Crossplane is down, so nothing reconciles the Chromas"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/monitoring.md#crossplanedown
  - name: FunctionChromaFailing
    interval: 1m
    input_series:
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="demo", customresource_kind="Chroma", type="Synced", status="False", reason="ReconcileError"}'
        values: 0x20
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="paused", customresource_kind="Chroma", type="Synced", status="False", reason="ReconcilePaused"}'
        values: 0x20
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="claim", customresource_kind="Chroma", type="Synced", status="True", reason="ReconcileSuccess"}'
        values: 1x20
      - series: 'kube_xchroma_status_condition{namespace="apps", chroma="claim", customresource_kind="XChroma", type="Synced", status="False", reason="ReconcileError"}'
        values: 0x20
      - series: 'kube_valdoperatorrelease_status_condition{namespace="vald", valdoperatorrelease="search", customresource_kind="ValdOperatorRelease", type="Synced", status="False", reason="ReconcileError"}'
        values: 0x20
    alert_rule_test:
      - {eval_time: 9m, alertname: FunctionChromaFailing}
      - eval_time: 10m
        alertname: FunctionChromaFailing
        exp_alerts:
          - exp_labels: {severity: critical, namespace: apps, chroma: demo, customresource_kind: Chroma, type: Synced, status: "False", reason: ReconcileError}
            exp_annotations:
              summary: "Crossplane cannot reconcile Chroma apps/demo"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/monitoring.md#functionchromafailing
          - exp_labels: {severity: critical, namespace: apps, chroma: claim, customresource_kind: XChroma, type: Synced, status: "False", reason: ReconcileError}
            exp_annotations:
              summary: "Crossplane cannot reconcile XChroma apps/claim"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/monitoring.md#functionchromafailing
          - exp_labels: {severity: critical, namespace: vald, valdoperatorrelease: search, customresource_kind: ValdOperatorRelease, type: Synced, status: "False", reason: ReconcileError}
            exp_annotations:
              summary: "Crossplane cannot reconcile ValdOperatorRelease vald/search"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/monitoring.md#functionchromafailing
