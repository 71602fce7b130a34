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
              description: "See the cause: kubectl chroma explain demo -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromadown
  - name: ChromaNodeLost
    interval: 1m
    input_series:
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="demo", type="ServerReady", status="False", reason="NodeLost"}'
        values: _x2 0x5
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="other", type="BackupReady", status="False", reason="NodeLost"}'
        values: 0x7
      - series: 'kube_valdoperatorrelease_status_condition{namespace="apps", valdoperatorrelease="search", type="ServerReady", status="False", reason="NodeLost"}'
        values: _x2 0x5
    alert_rule_test:
      - {eval_time: 1m, alertname: ChromaNodeLost}
      - eval_time: 2m
        alertname: ChromaNodeLost
        exp_alerts:
          - exp_labels: {severity: critical, namespace: apps, chroma: demo}
            exp_annotations:
              summary: "A Node of apps/demo does not respond"
              description: "See the Node and the next command: kubectl chroma status demo -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromanodelost
          - exp_labels: {severity: critical, namespace: apps, valdoperatorrelease: search}
            exp_annotations:
              summary: "A Node of apps/search does not respond"
              description: "See the Node and the next command: kubectl chroma status vor/search -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromanodelost
  - name: ChromaGatewayFailedRequests
    interval: 1m
    input_series:
      - series: 'chroma_gateway_hold_duration_seconds_count{namespace="apps", chroma="slow", pod="slow-gateway-a", result="timeout"}'
        values: 0x2 1x20
      - series: 'chroma_gateway_lost_writes_total{namespace="apps", chroma="slow", pod="slow-gateway-a"}'
        values: 0x23
      - series: 'chroma_gateway_hold_duration_seconds_count{namespace="apps", chroma="busy", pod="busy-gateway-a", result="full"}'
        values: 0x2 1x20
      - series: 'chroma_gateway_lost_writes_total{namespace="apps", chroma="busy", pod="busy-gateway-a"}'
        values: 0x23
      - series: 'chroma_gateway_hold_duration_seconds_count{namespace="apps", chroma="killed", pod="killed-gateway-a", result="timeout"}'
        values: 0x23
      - series: 'chroma_gateway_lost_writes_total{namespace="apps", chroma="killed", pod="killed-gateway-a"}'
        values: 0x2 1x20
      - series: 'chroma_gateway_hold_duration_seconds_count{namespace="apps", chroma="fine", pod="fine-gateway-a", result="sent"}'
        values: 0x2 1x20
      - series: 'chroma_gateway_hold_duration_seconds_count{namespace="apps", chroma="fine", pod="fine-gateway-a", result="left"}'
        values: 0x2 1x20
      - series: 'chroma_gateway_hold_duration_seconds_count{namespace="apps", chroma="fine", pod="fine-gateway-a", result="timeout"}'
        values: 0x23
      - series: 'chroma_gateway_lost_writes_total{namespace="apps", chroma="fine", pod="fine-gateway-a"}'
        values: 0x23
    alert_rule_test:
      - {eval_time: 2m, alertname: ChromaGatewayFailedRequests}
      - eval_time: 3m
        alertname: ChromaGatewayFailedRequests
        exp_alerts:
          - exp_labels: {severity: warning, namespace: apps, chroma: slow}
            exp_annotations:
              summary: "The gateway of Chroma apps/slow has given up requests"
              description: "See why the server was away: kubectl chroma status slow -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromagatewayfailedrequests
          - exp_labels: {severity: warning, namespace: apps, chroma: busy}
            exp_annotations:
              summary: "The gateway of Chroma apps/busy has given up requests"
              description: "See why the server was away: kubectl chroma status busy -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromagatewayfailedrequests
          - exp_labels: {severity: warning, namespace: apps, chroma: killed}
            exp_annotations:
              summary: "The gateway of Chroma apps/killed has given up requests"
              description: "See why the server was away: kubectl chroma status killed -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromagatewayfailedrequests
      - {eval_time: 14m, alertname: ChromaGatewayFailedRequests}
  - name: ChromaDataDamaged
    interval: 1m
    input_series:
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="demo", type="DataIntact", status="False", reason="IndexDamaged"}'
        values: 0x5
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="empty", type="DataIntact", status="False", reason="DataMissing"}'
        values: 0x5
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="other", type="DataIntact", status="False", reason="LogIncomplete"}'
        values: 0x5
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="stalled", type="DataIntact", status="False", reason="ServerStalled"}'
        values: 0x5
    alert_rule_test:
      - eval_time: 0m
        alertname: ChromaDataDamaged
        exp_alerts:
          - exp_labels: {severity: critical, namespace: apps, chroma: demo, type: DataIntact, status: "False", reason: IndexDamaged}
            exp_annotations:
              summary: "Data of Chroma apps/demo is damaged or missing: IndexDamaged"
              description: "See the fix: kubectl chroma explain demo -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromadatadamaged
          - exp_labels: {severity: critical, namespace: apps, chroma: empty, type: DataIntact, status: "False", reason: DataMissing}
            exp_annotations:
              summary: "Data of Chroma apps/empty is damaged or missing: DataMissing"
              description: "See the fix: kubectl chroma explain empty -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromadatadamaged
  - name: ChromaServerStalled
    interval: 1m
    input_series:
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="demo", type="DataIntact", status="False", reason="ServerStalled"}'
        values: 0x10
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="restarted", type="DataIntact", status="False", reason="ServerStalled"}'
        values: 0 0 stale
    alert_rule_test:
      - {eval_time: 4m, alertname: ChromaServerStalled}
      - eval_time: 5m
        alertname: ChromaServerStalled
        exp_alerts:
          - exp_labels: {severity: critical, namespace: apps, chroma: demo, type: DataIntact, status: "False", reason: ServerStalled}
            exp_annotations:
              summary: "Chroma apps/demo fails writes, or may have a torn index"
              description: "See the fix: kubectl chroma explain demo -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromaserverstalled
  - name: ChromaWritesRefused
    interval: 1m
    input_series:
      - series: 'chroma_server_fault{namespace="apps", chroma="demo", cause="DiskFull"}'
        values: 1 0x19
      - series: 'chroma_server_fault{namespace="apps", chroma="demo", cause="WriteLock"}'
        values: 0 1x19
      - series: 'chroma_server_fault{namespace="apps", chroma="restarted", cause="DiskFull"}'
        values: 1 1 0x18
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="demo", type="DataIntact", status="False", reason="WritesRefused"}'
        values: 0x20
    alert_rule_test:
      - {eval_time: 1m, alertname: ChromaWritesRefused}
      - {eval_time: 2m, alertname: ChromaDataDamaged}
      - eval_time: 2m
        alertname: ChromaWritesRefused
        exp_alerts:
          - exp_labels: {severity: critical, namespace: apps, chroma: demo}
            exp_annotations:
              summary: "Chroma apps/demo cannot store writes, so it refuses them"
              description: "See the cause: kubectl chroma explain demo -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromawritesrefused
  - name: ChromaVolumeFull
    interval: 1m
    input_series:
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="demo", type="CapacityAvailable", status="False", reason="VolumeFull"}'
        values: 0x20
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="grows", type="CapacityAvailable", status="False", reason="VolumeFull"}'
        values: 0 stale
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="grows", type="CapacityAvailable", status="Unknown", reason="VolumeGrowing"}'
        values: _ 0x19
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="ceiling", type="CapacityAvailable", status="False", reason="VolumeAtCeiling"}'
        values: 0x20
    alert_rule_test:
      - {eval_time: 1m, alertname: ChromaVolumeFull}
      - eval_time: 2m
        alertname: ChromaVolumeFull
        exp_alerts:
          - exp_labels: {severity: critical, namespace: apps, chroma: demo}
            exp_annotations:
              summary: "The volume of Chroma apps/demo is full, so additions fail"
              description: "See the size that would do: kubectl chroma explain demo -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromavolumefull
  - name: ChromaCannotGrow
    interval: 1m
    input_series:
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="demo", type="CapacityAvailable", status="False", reason="MemoryCannotGrow"}'
        values: 0x4 stale
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="demo", type="CapacityAvailable", status="False", reason="VolumeAtCeiling"}'
        values: _x5 0x15
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="memory", type="CapacityAvailable", status="False", reason="MemoryAtCeiling"}'
        values: 0x20
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="quota", type="CapacityAvailable", status="False", reason="VolumeCannotGrow"}'
        values: 0x20
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="grows", type="CapacityAvailable", status="Unknown", reason="MemoryGrowing"}'
        values: 0x20
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="full", type="CapacityAvailable", status="False", reason="VolumeFull"}'
        values: 0x20
    alert_rule_test:
      - {eval_time: 9m, alertname: ChromaCannotGrow}
      - eval_time: 10m
        alertname: ChromaCannotGrow
        exp_alerts:
          - exp_labels: {severity: warning, namespace: apps, chroma: demo}
            exp_annotations:
              summary: "Chroma apps/demo needs more space or memory, but cannot grow"
              description: "See the size that would do: kubectl chroma explain demo -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromacannotgrow
          - exp_labels: {severity: warning, namespace: apps, chroma: memory}
            exp_annotations:
              summary: "Chroma apps/memory needs more space or memory, but cannot grow"
              description: "See the size that would do: kubectl chroma explain memory -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromacannotgrow
          - exp_labels: {severity: warning, namespace: apps, chroma: quota}
            exp_annotations:
              summary: "Chroma apps/quota needs more space or memory, but cannot grow"
              description: "See the size that would do: kubectl chroma explain quota -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromacannotgrow
  - name: ChromaOutOfMemory
    interval: 1m
    input_series:
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="demo", type="CapacityAvailable", status="False", reason="RecentlyKilled"}'
        values: 0x20
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="grows", type="CapacityAvailable", status="False", reason="RecentlyKilled"}'
        values: 0 stale
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="grows", type="CapacityAvailable", status="Unknown", reason="MemoryGrowing"}'
        values: _ 0x19
    alert_rule_test:
      - {eval_time: 1m, alertname: ChromaOutOfMemory}
      - eval_time: 2m
        alertname: ChromaOutOfMemory
        exp_alerts:
          - exp_labels: {severity: warning, namespace: apps, chroma: demo}
            exp_annotations:
              summary: "Chroma apps/demo ran out of memory, and was killed"
              description: "See the size that would do: kubectl chroma explain demo -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromaoutofmemory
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
              description: "Raise spec.storage.size or maxSize, or free space, which ends the history: kubectl chroma compact demo -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromavolumealmostfull
  - name: ChromaVolumeAlmostFull with free pages
    interval: 1m
    input_series:
      # The history fills the volume, and each scrape comes just before the agent shortens the history.
      - series: 'chroma_volume_size_bytes{namespace="apps", chroma="bound"}'
        values: 1000x30
      - series: 'chroma_volume_free_bytes{namespace="apps", chroma="bound"}'
        values: 150x30
      - series: 'chroma_database_free_bytes{namespace="apps", chroma="bound"}'
        values: 40x30
      - series: 'chroma_log_compaction_enabled{namespace="apps", chroma="bound"}'
        values: 1x30
      # The log was large once.
      - series: 'chroma_volume_size_bytes{namespace="apps", chroma="merged"}'
        values: 1000x30
      - series: 'chroma_volume_free_bytes{namespace="apps", chroma="merged"}'
        values: 120x30
      - series: 'chroma_database_free_bytes{namespace="apps", chroma="merged"}'
        values: 500x30
      - series: 'chroma_log_compaction_enabled{namespace="apps", chroma="merged"}'
        values: 1x30
      # The present data will soon not fit.
      - series: 'chroma_volume_size_bytes{namespace="apps", chroma="present"}'
        values: 1000x30
      - series: 'chroma_volume_free_bytes{namespace="apps", chroma="present"}'
        values: 150x30
      - series: 'chroma_database_free_bytes{namespace="apps", chroma="present"}'
        values: 20x30
      - series: 'chroma_log_compaction_enabled{namespace="apps", chroma="present"}'
        values: 1x30
      # The database has room, but the indexes have none.
      - series: 'chroma_volume_size_bytes{namespace="apps", chroma="indexes"}'
        values: 1000x30
      - series: 'chroma_volume_free_bytes{namespace="apps", chroma="indexes"}'
        values: 50x30
      - series: 'chroma_database_free_bytes{namespace="apps", chroma="indexes"}'
        values: 500x30
      - series: 'chroma_log_compaction_enabled{namespace="apps", chroma="indexes"}'
        values: 1x30
      # Nothing shortens this log.
      - series: 'chroma_volume_size_bytes{namespace="apps", chroma="unknown"}'
        values: 1000x30
      - series: 'chroma_volume_free_bytes{namespace="apps", chroma="unknown"}'
        values: 150x30
      - series: 'chroma_database_free_bytes{namespace="apps", chroma="unknown"}'
        values: 40x30
      - series: 'chroma_log_compaction_enabled{namespace="apps", chroma="unknown"}'
        values: 0x30
      # Free pages also count without compaction.
      - series: 'chroma_volume_size_bytes{namespace="apps", chroma="purged"}'
        values: 1000x30
      - series: 'chroma_volume_free_bytes{namespace="apps", chroma="purged"}'
        values: 150x30
      - series: 'chroma_database_free_bytes{namespace="apps", chroma="purged"}'
        values: 100x30
      - series: 'chroma_log_compaction_enabled{namespace="apps", chroma="purged"}'
        values: 0x30
      # Another cause does not start the 15 minutes again.
      - series: 'chroma_volume_size_bytes{namespace="apps", chroma="both"}'
        values: 1000x30
      - series: 'chroma_volume_free_bytes{namespace="apps", chroma="both"}'
        values: 150x7 80x22
      - series: 'chroma_database_free_bytes{namespace="apps", chroma="both"}'
        values: 20x7 300x22
      - series: 'chroma_log_compaction_enabled{namespace="apps", chroma="both"}'
        values: 1x30
      # An older agent.
      - series: 'chroma_volume_size_bytes{namespace="apps", chroma="older"}'
        values: 1000x30
      - series: 'chroma_volume_free_bytes{namespace="apps", chroma="older"}'
        values: 190x30
    alert_rule_test:
      - {eval_time: 14m, alertname: ChromaVolumeAlmostFull}
      - eval_time: 15m
        alertname: ChromaVolumeAlmostFull
        exp_alerts:
          - exp_labels: {severity: warning, namespace: apps, chroma: present}
            exp_annotations:
              summary: "The volume of Chroma apps/present is 83% full"
              description: "Raise spec.storage.size or maxSize, or free space, which ends the history: kubectl chroma compact present -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromavolumealmostfull
          - exp_labels: {severity: warning, namespace: apps, chroma: indexes}
            exp_annotations:
              summary: "The volume of Chroma apps/indexes is 95% full"
              description: "Raise spec.storage.size or maxSize, or free space, which ends the history: kubectl chroma compact indexes -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromavolumealmostfull
          - exp_labels: {severity: warning, namespace: apps, chroma: unknown}
            exp_annotations:
              summary: "The volume of Chroma apps/unknown is 81% full"
              description: "Raise spec.storage.size or maxSize, or free space, which ends the history: kubectl chroma compact unknown -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromavolumealmostfull
          - exp_labels: {severity: warning, namespace: apps, chroma: both}
            exp_annotations:
              summary: "The volume of Chroma apps/both is 92% full"
              description: "Raise spec.storage.size or maxSize, or free space, which ends the history: kubectl chroma compact both -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromavolumealmostfull
          - exp_labels: {severity: warning, namespace: apps, chroma: older}
            exp_annotations:
              summary: "The volume of Chroma apps/older is 81% full"
              description: "Raise spec.storage.size or maxSize, or free space, which ends the history: kubectl chroma compact older -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromavolumealmostfull
  - name: ChromaMemoryLimitTooLow
    interval: 1m
    input_series:
      # Two replicas of kube-state-metrics report the limit.
      - series: 'chroma_index_memory_bytes{namespace="apps", chroma="demo", pod="demo", container="agent"}'
        values: 690000000x4 750000000x25
      - series: 'kube_pod_container_resource_limits{namespace="apps", pod="demo", container="chroma", resource="memory", instance="a"}'
        values: 1000000000x30
      - series: 'kube_pod_container_resource_limits{namespace="apps", pod="demo", container="chroma", resource="memory", instance="b"}'
        values: 1000000000x30
      # The function is about to restart this server.
      - series: 'chroma_index_memory_bytes{namespace="apps", chroma="grows", pod="grows", container="agent"}'
        values: 750000000x30
      - series: 'kube_pod_container_resource_limits{namespace="apps", pod="grows", container="chroma", resource="memory"}'
        values: 1000000000x30
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="grows", type="CapacityAvailable", status="Unknown", reason="FreeingDeletedData"}'
        values: 0x30
      # The limits of other containers, resources and namespaces do not count.
      - series: 'chroma_index_memory_bytes{namespace="apps", chroma="unlimited", pod="unlimited", container="agent"}'
        values: 9000000000x30
      - series: 'kube_pod_container_resource_limits{namespace="apps", pod="unlimited", container="agent", resource="memory"}'
        values: 64000000x30
      - series: 'kube_pod_container_resource_limits{namespace="apps", pod="unlimited", container="chroma", resource="cpu"}'
        values: 2x30
      - series: 'kube_pod_container_resource_limits{namespace="other", pod="unlimited", container="chroma", resource="memory"}'
        values: 1000000000x30
      # For Kubernetes, a limit of 0 is no limit.
      - series: 'chroma_index_memory_bytes{namespace="apps", chroma="zero", pod="zero", container="agent"}'
        values: 9000000000x30
      - series: 'kube_pod_container_resource_limits{namespace="apps", pod="zero", container="chroma", resource="memory"}'
        values: 0x30
      # An older agent has no estimate.
      - series: 'kube_pod_container_resource_limits{namespace="apps", pod="older", container="chroma", resource="memory"}'
        values: 100000000x30
    alert_rule_test:
      - {eval_time: 9m, alertname: ChromaMemoryLimitTooLow}
      - eval_time: 10m
        alertname: ChromaMemoryLimitTooLow
        exp_alerts:
          - exp_labels: {severity: warning, namespace: apps, chroma: demo}
            exp_annotations:
              summary: "With all indexes, Chroma apps/demo needs 85% of its memory limit"
              description: "Raise spec.resources.limits.memory or spec.maxMemory: kubectl edit chroma demo -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromamemorylimittoolow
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
              description: "See the cause: kubectl chroma explain demo -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromabackupoverdue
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
              description: "See the cause: kubectl chroma explain demo -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromabackupoverdue
  - name: ChromaContinuousBackupDelayed
    interval: 1m
    input_series:
      - series: 'chroma_continuous_backup_delay_seconds{namespace="apps", chroma="never-ran"}'
        values: 0+60x10
      - series: 'chroma_continuous_backup_interval_seconds{namespace="apps", chroma="never-ran"}'
        values: 10x10
      - series: 'chroma_continuous_backup_delay_seconds{namespace="apps", chroma="short-interval"}'
        values: 50x10
      - series: 'chroma_continuous_backup_interval_seconds{namespace="apps", chroma="short-interval"}'
        values: 1x10
      - series: 'chroma_continuous_backup_delay_seconds{namespace="apps", chroma="long-interval"}'
        values: 700x10
      - series: 'chroma_continuous_backup_interval_seconds{namespace="apps", chroma="long-interval"}'
        values: 600x10
      - series: 'chroma_continuous_backup_delay_seconds{namespace="apps", chroma="caught-up"}'
        values: 0+60x5 4x4
      - series: 'chroma_continuous_backup_interval_seconds{namespace="apps", chroma="caught-up"}'
        values: 10x10
      - series: 'chroma_continuous_backup_delay_seconds{namespace="apps", chroma="restoring"}'
        values: 0+60x10
      - series: 'chroma_continuous_backup_interval_seconds{namespace="apps", chroma="restoring"}'
        values: 10x10
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="restoring",
          type="ContinuousBackupReady", status="Unknown", reason="ContinuousPaused"}'
        values: 0x10
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="no-metric",
          type="ContinuousBackupReady", status="False", reason="ContinuousPodFailed"}'
        values: _x2 0x2 stale
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="no-metric",
          type="ContinuousBackupReady", status="False", reason="ContinuousDelayed"}'
        values: _x5 0x5
    alert_rule_test:
      - {eval_time: 6m, alertname: ChromaContinuousBackupDelayed}
      - eval_time: 7m
        alertname: ChromaContinuousBackupDelayed
        exp_alerts:
          - exp_labels: {severity: warning, namespace: apps, chroma: never-ran}
            exp_annotations:
              summary: "The continuous backup of Chroma apps/never-ran is delayed"
              description: "See the delay: kubectl chroma status never-ran -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromacontinuousbackupdelayed
          - exp_labels: {severity: warning, namespace: apps, chroma: no-metric}
            exp_annotations:
              summary: "The continuous backup of Chroma apps/no-metric is delayed"
              description: "See the delay: kubectl chroma status no-metric -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromacontinuousbackupdelayed
  - name: ChromaBackupShrank
    interval: 1m
    input_series:
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="demo", type="BackupReady", status="False", reason="BackupShrank"}'
        values: _x2 0x20 stale
      - series: 'kube_valdoperatorrelease_status_condition{namespace="apps", valdoperatorrelease="search", type="BackupReady", status="False", reason="BackupShrank"}'
        values: _x2 0x20 stale
    alert_rule_test:
      - {eval_time: 1m, alertname: ChromaBackupShrank}
      - eval_time: 2m
        alertname: ChromaBackupShrank
        exp_alerts:
          - exp_labels: {severity: critical, namespace: apps, chroma: demo}
            exp_annotations:
              summary: "apps/demo seems to have lost records"
              description: "Restore them, or confirm the loss: kubectl chroma explain demo -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromabackupshrank
          - exp_labels: {severity: critical, namespace: apps, valdoperatorrelease: search}
            exp_annotations:
              summary: "apps/search seems to have lost records"
              description: "Restore them, or confirm the loss: kubectl chroma explain vor/search -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromabackupshrank
      - {eval_time: 20m, alertname: ChromaBackupOverdue}
      - {eval_time: 20m, alertname: ValdBackupOverdue}
      - {eval_time: 24m, alertname: ChromaBackupShrank}
  - name: ChromaRestoreNeedsAttention
    interval: 1m
    input_series:
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="demo", type="DataRestored", status="False", reason="RestoreBlocked"}'
        values: 0x5 stale _ 0x12
      - series: 'kube_valdoperatorrelease_status_condition{namespace="apps", valdoperatorrelease="search", type="DataRestored", status="False", reason="RestoreIncomplete"}'
        values: 0x20
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="brief", type="DataRestored", status="False", reason="RestoreBlocked"}'
        values: 0x5 stale
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="running", type="DataRestored", status="False", reason="RestoreRunning"}'
        values: 0x20
    alert_rule_test:
      - {eval_time: 14m, alertname: ChromaRestoreNeedsAttention}
      - eval_time: 15m
        alertname: ChromaRestoreNeedsAttention
        exp_alerts:
          - exp_labels: {severity: critical, namespace: apps, chroma: demo}
            exp_annotations:
              summary: "The restore of apps/demo is blocked, incomplete or very slow"
              description: "See the cause: kubectl chroma status demo -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromarestoreneedsattention
          - exp_labels: {severity: critical, namespace: apps, valdoperatorrelease: search}
            exp_annotations:
              summary: "The restore of apps/search is blocked, incomplete or very slow"
              description: "See the cause: kubectl chroma status vor/search -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromarestoreneedsattention
  - name: ChromaRestoreNeedsAttention while backups are held
    interval: 1m
    input_series:
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="demo", type="BackupReady", status="Unknown", reason="BackupHeld"}'
        values: 0x380
      - series: 'kube_valdoperatorrelease_status_condition{namespace="apps", valdoperatorrelease="search", type="BackupReady", status="Unknown", reason="BackupHeld"}'
        values: 0x380
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="twice", type="BackupReady", status="Unknown", reason="BackupHeld"}'
        values: 0x59 stale _x59 0x260
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="twice", type="BackupReady", status="True", reason="BackupSucceeded"}'
        values: _x60 1x59 stale
    alert_rule_test:
      - {eval_time: 6h14m, alertname: ChromaRestoreNeedsAttention}
      - eval_time: 6h15m
        alertname: ChromaRestoreNeedsAttention
        exp_alerts:
          - exp_labels: {severity: critical, namespace: apps, chroma: demo}
            exp_annotations:
              summary: "The restore of apps/demo is blocked, incomplete or very slow"
              description: "See the cause: kubectl chroma status demo -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromarestoreneedsattention
          - exp_labels: {severity: critical, namespace: apps, valdoperatorrelease: search}
            exp_annotations:
              summary: "The restore of apps/search is blocked, incomplete or very slow"
              description: "See the cause: kubectl chroma status vor/search -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromarestoreneedsattention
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
              description: "See the next step: kubectl chroma explain demo -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromaupgradeblocked
  - name: ChromaIndexingStalled
    interval: 1m
    input_series:
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="demo", type="Indexing", status="False", reason="IndexingStalled"}'
        values: 0x20
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="other", type="Indexing", status="Unknown", reason="CheckDisabled"}'
        values: 0x20
    alert_rule_test:
      - {eval_time: 9m, alertname: ChromaIndexingStalled}
      - eval_time: 10m
        alertname: ChromaIndexingStalled
        exp_alerts:
          - exp_labels: {severity: warning, namespace: apps, chroma: demo, type: Indexing, status: "False", reason: IndexingStalled}
            exp_annotations:
              summary: "Chroma apps/demo indexes some collections too slowly, or not at all"
              description: "See the fix: kubectl chroma status demo -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromaindexingstalled
  - name: ChromaGarbageNotCollected
    interval: 1m
    input_series:
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="demo", type="GarbageCollected", status="False", reason="GarbageCollectionStalled"}'
        values: 0x20
      - series: 'kube_chroma_status_condition{namespace="apps", chroma="other", type="GarbageCollected", status="Unknown", reason="CheckDisabled"}'
        values: 0x20
    alert_rule_test:
      - {eval_time: 9m, alertname: ChromaGarbageNotCollected}
      - eval_time: 10m
        alertname: ChromaGarbageNotCollected
        exp_alerts:
          - exp_labels: {severity: warning, namespace: apps, chroma: demo, type: GarbageCollected, status: "False", reason: GarbageCollectionStalled}
            exp_annotations:
              summary: "Chroma apps/demo does not delete old versions from its bucket"
              description: "See the fix: kubectl chroma status demo -n apps"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromagarbagenotcollected
  - name: ValdNeedsAttention
    interval: 1m
    input_series:
      - series: 'kube_valdoperatorrelease_status_condition{namespace="v", valdoperatorrelease="a", type="Ready", reason="Creating"}'
        values: 0x20
      - series: 'kube_valdoperatorrelease_status_condition{namespace="v", valdoperatorrelease="b", type="ServerReady", reason="ValdPodFailing"}'
        values: 1x20
      - series: 'kube_valdoperatorrelease_status_condition{namespace="v", valdoperatorrelease="c", type="UpgradeBlocked", reason="FewerAgents"}'
        values: 1x20
      - series: 'kube_valdoperatorrelease_status_condition{namespace="v", valdoperatorrelease="d", type="Ready", reason="Creating"}'
        values: 0x20
      - series: 'kube_valdoperatorrelease_status_condition{namespace="v", valdoperatorrelease="d", type="ServerReady", reason="NoAgents"}'
        values: 0x20
      - series: 'kube_valdoperatorrelease_status_condition{namespace="v", valdoperatorrelease="e", type="Ready", reason="Available"}'
        values: 1x20
      - series: 'kube_valdoperatorrelease_status_condition{namespace="v", valdoperatorrelease="e", type="VectorsSaved", reason="OnlyInMemory"}'
        values: 0x20
      - series: 'kube_valdoperatorrelease_status_condition{namespace="v", valdoperatorrelease="e", type="ServerReady", reason="ValdNotObservable"}'
        values: 0x20
    alert_rule_test:
      - {eval_time: 14m, alertname: ValdNeedsAttention}
      - eval_time: 15m
        alertname: ValdNeedsAttention
        exp_alerts:
          - exp_labels: {severity: warning, namespace: v, valdoperatorrelease: a}
            exp_annotations:
              summary: "Vald v/a is not ready, has a failing Pod, or holds a change"
              description: "See the cause: kubectl chroma status vor/a -n v"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#valdneedsattention
          - exp_labels: {severity: warning, namespace: v, valdoperatorrelease: b}
            exp_annotations:
              summary: "Vald v/b is not ready, has a failing Pod, or holds a change"
              description: "See the cause: kubectl chroma status vor/b -n v"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#valdneedsattention
          - exp_labels: {severity: warning, namespace: v, valdoperatorrelease: c}
            exp_annotations:
              summary: "Vald v/c is not ready, has a failing Pod, or holds a change"
              description: "See the cause: kubectl chroma status vor/c -n v"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#valdneedsattention
  - name: ValdBackupOverdue
    interval: 1m
    input_series:
      - series: 'kube_valdoperatorrelease_status_condition{namespace="search", valdoperatorrelease="prod", type="BackupReady", status="False", reason="BackupFailed"}'
        values: 0x9 stale
      - series: 'kube_valdoperatorrelease_status_condition{namespace="search", valdoperatorrelease="prod", type="BackupReady", status="False", reason="BackupIncomplete"}'
        values: _x10 0x10
      - series: 'kube_valdoperatorrelease_status_condition{namespace="search", valdoperatorrelease="new", type="BackupReady", status="Unknown", reason="BackupPending"}'
        values: 0x20
      # A backup of this Vald succeeded between two failures.
      - series: 'kube_valdoperatorrelease_status_condition{namespace="search", valdoperatorrelease="other", type="BackupReady", status="False", reason="BackupFailed"}'
        values: 0x4 stale _x4 0x10
      - series: 'kube_valdoperatorrelease_status_condition{namespace="search", valdoperatorrelease="other", type="BackupReady", status="True", reason="BackupSucceeded"}'
        values: _x5 1x4 stale
    alert_rule_test:
      - {eval_time: 14m, alertname: ValdBackupOverdue}
      - eval_time: 16m
        alertname: ValdBackupOverdue
        exp_alerts:
          - exp_labels: {severity: warning, namespace: search, valdoperatorrelease: prod, type: BackupReady, status: "False", reason: BackupIncomplete}
            exp_annotations:
              summary: "Vald search/prod has no recent backup: BackupIncomplete"
              description: "See the cause: kubectl chroma status vor/prod -n search"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#valdbackupoverdue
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
              description: "See the cause: kubectl describe pods -n crossplane-system -l app=crossplane"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#crossplanedown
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
              description: "See whether the function is healthy: kubectl get functions"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#functionchromafailing
          - exp_labels: {severity: critical, namespace: apps, chroma: claim, customresource_kind: XChroma, type: Synced, status: "False", reason: ReconcileError}
            exp_annotations:
              summary: "Crossplane cannot reconcile XChroma apps/claim"
              description: "See whether the function is healthy: kubectl get functions"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#functionchromafailing
          - exp_labels: {severity: critical, namespace: vald, valdoperatorrelease: search, customresource_kind: ValdOperatorRelease, type: Synced, status: "False", reason: ReconcileError}
            exp_annotations:
              summary: "Crossplane cannot reconcile ValdOperatorRelease vald/search"
              description: "See whether the function is healthy: kubectl get functions"
              runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#functionchromafailing
