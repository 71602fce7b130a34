# docs/reference/alerts.md says what to do about each alert.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: function-chroma
spec:
  groups:
    - name: function-chroma
      rules:
        - alert: ChromaDown
          # The reason can change while the server is down, which must not start the 5 minutes again.
          expr: |
            max by (namespace, chroma) (kube_chroma_status_condition{type="ServerReady"}) == 0
              unless on (namespace, chroma) kube_chroma_status_phase{phase="Hibernated"} == 1
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: "Chroma {{ $labels.namespace }}/{{ $labels.chroma }} is down"
            description: "See the cause: kubectl chroma explain {{ $labels.chroma }} -n {{ $labels.namespace }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromadown
        - alert: ChromaNodeLost
          # It does not wait, because nothing replaces a server, a log or an agent until an administrator acts.
          expr: |
            count by (namespace, chroma, valdoperatorrelease) (
              {__name__=~"kube_(chroma|valdoperatorrelease)_status_condition", type="ServerReady", status="False", reason="NodeLost"}
            )
          labels: {severity: critical}
          annotations:
            summary: "A Node of {{ $labels.namespace }}/{{ $labels.chroma }}{{ $labels.valdoperatorrelease }} does not respond"
            description: "See the Node and the next command: kubectl chroma status {{ $labels.chroma }}{{ with $labels.valdoperatorrelease }}vor/{{ . }}{{ end }} -n {{ $labels.namespace }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromanodelost
        - alert: ChromaGatewayFailedRequests
          # A client that left has given up itself. A hibernated Chroma holds no requests.
          expr: |
            sum by (namespace, chroma) (increase(chroma_gateway_hold_duration_seconds_count{result=~"timeout|full"}[10m]))
              + sum by (namespace, chroma) (increase(chroma_gateway_lost_writes_total[10m])) != 0
          labels: {severity: warning}
          annotations:
            summary: "The gateway of Chroma {{ $labels.namespace }}/{{ $labels.chroma }} has given up requests"
            description: "See why the server was away: kubectl chroma status {{ $labels.chroma }} -n {{ $labels.namespace }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromagatewayfailedrequests
        - alert: ChromaDataDamaged
          # These three reasons do not say that data is lost.
          expr: kube_chroma_status_condition{type="DataIntact", status="False", reason!~"LogIncomplete|ServerStalled|WritesRefused"} == 0
          labels: {severity: critical}
          annotations:
            summary: "Data of Chroma {{ $labels.namespace }}/{{ $labels.chroma }} is damaged or missing: {{ $labels.reason }}"
            description: "See the fix: kubectl chroma explain {{ $labels.chroma }} -n {{ $labels.namespace }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromadatadamaged
        - alert: ChromaServerStalled
          # The function restarts a stalled server once, which usually ends the stall.
          expr: kube_chroma_status_condition{type="DataIntact", reason="ServerStalled"} == 0
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: "Chroma {{ $labels.namespace }}/{{ $labels.chroma }} fails writes, or may have a torn index"
            description: "See the fix: kubectl chroma explain {{ $labels.chroma }} -n {{ $labels.namespace }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromaserverstalled
        - alert: ChromaWritesRefused
          # A restart ends most faults within a minute. One cause can replace another, which must not start the 2 minutes again.
          expr: max by (namespace, chroma) (chroma_server_fault) == 1
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: "Chroma {{ $labels.namespace }}/{{ $labels.chroma }} cannot store writes, so it refuses them"
            description: "See the cause: kubectl chroma explain {{ $labels.chroma }} -n {{ $labels.namespace }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromawritesrefused
        - alert: ChromaVolumeFull
          # A fast import can fill a volume just before it grows.
          expr: |
            count by (namespace, chroma) (kube_chroma_status_condition{type="CapacityAvailable", status="False", reason="VolumeFull"})
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: "The volume of Chroma {{ $labels.namespace }}/{{ $labels.chroma }} is full, so additions fail"
            description: "See the size that would do: kubectl chroma explain {{ $labels.chroma }} -n {{ $labels.namespace }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromavolumefull
        - alert: ChromaCannotGrow
          # One of these reasons can replace another, which must not start the 10 minutes again.
          expr: |
            count by (namespace, chroma) (
              kube_chroma_status_condition{type="CapacityAvailable", status="False", reason=~"(Volume|Memory)(AtCeiling|CannotGrow)"}
            )
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: "Chroma {{ $labels.namespace }}/{{ $labels.chroma }} needs more space or memory, but cannot grow"
            description: "See the size that would do: kubectl chroma explain {{ $labels.chroma }} -n {{ $labels.namespace }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromacannotgrow
        - alert: ChromaOutOfMemory
          # The reason stays for an hour after a kill, unless the limit is raised, as it is with spec.maxMemory.
          expr: |
            count by (namespace, chroma) (
              kube_chroma_status_condition{type="CapacityAvailable", status="False", reason=~"RecentlyKilled|ComponentKilled"}
            )
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: "Chroma {{ $labels.namespace }}/{{ $labels.chroma }} ran out of memory, and was killed"
            description: "See the size that would do: kubectl chroma explain {{ $labels.chroma }} -n {{ $labels.namespace }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromaoutofmemory
        - alert: ChromaVolumeAlmostFull
          # Free pages count as free, but only for the database, so the file system has its own threshold. An agent that compacts the log lets
          # the history fill 80 %. Older agents report neither free pages nor compaction.
          expr: |
            1 - chroma_volume_free_bytes / chroma_volume_size_bytes > 0.9
              or 1 - (chroma_volume_free_bytes + chroma_database_free_bytes) / chroma_volume_size_bytes > 0.82
              or (1 - (chroma_volume_free_bytes + chroma_database_free_bytes or chroma_volume_free_bytes) / chroma_volume_size_bytes > 0.8
                unless chroma_log_compaction_enabled == 1)
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: "The volume of Chroma {{ $labels.namespace }}/{{ $labels.chroma }} is {{ $value | humanizePercentage }} full"
            description: "Raise spec.storage.size or maxSize, or free space, which ends the history: kubectl chroma compact {{ $labels.chroma }} -n {{ $labels.namespace }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromavolumealmostfull
        - alert: ChromaMemoryLimitTooLow
          # The server loads an index only at the first query, so its current memory says nothing. 100 MB are for itself and its requests.
          expr: |
            max by (namespace, chroma) (
              (chroma_index_memory_bytes + 100e6)
                / on (namespace, pod) group_left max by (namespace, pod) (kube_pod_container_resource_limits{container="chroma", resource="memory"} > 0)
            ) > 0.8
              unless on (namespace, chroma) kube_chroma_status_condition{type="CapacityAvailable", reason=~"MemoryGrowing|FreeingDeletedData"}
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "With all indexes, Chroma {{ $labels.namespace }}/{{ $labels.chroma }} needs {{ $value | humanizePercentage }} of its memory limit"
            description: "Raise spec.resources.limits.memory or spec.maxMemory: kubectl edit chroma {{ $labels.chroma }} -n {{ $labels.namespace }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromamemorylimittoolow
        - alert: ChromaBackupOverdue
          # False now and 15 minutes ago, and never True in between. With "for", each new reason would start the 15 minutes again.
          # With BackupShrank, the backup has succeeded.
          expr: |
            kube_chroma_status_condition{type="BackupReady", status="False"} == 0
              and on (namespace, chroma) kube_chroma_status_condition{type="BackupReady", status="False"} offset 15m
              and on (namespace, chroma) max by (namespace, chroma) (max_over_time(kube_chroma_status_condition{type="BackupReady"}[15m])) == 0
              unless on (namespace, chroma)
                count_over_time(kube_chroma_status_condition{reason="BackupShrank"}[15m])
          labels: {severity: warning}
          annotations:
            summary: "Chroma {{ $labels.namespace }}/{{ $labels.chroma }} has no recent backup: {{ $labels.reason }}"
            description: "See the cause: kubectl chroma explain {{ $labels.chroma }} -n {{ $labels.namespace }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromabackupoverdue
        - alert: ChromaContinuousBackupDelayed
          # The server's agent reports the delay, also if the Pod of the steps never runs. The condition covers a server
          # without this metric. A restore pauses the steps, and has its own alert.
          expr: |
            count by (namespace, chroma) (
              chroma_continuous_backup_delay_seconds > clamp_min(3 * chroma_continuous_backup_interval_seconds, 60)
                or kube_chroma_status_condition{type="ContinuousBackupReady", status="False"}
            ) unless on (namespace, chroma) kube_chroma_status_condition{reason="ContinuousPaused"}
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "The continuous backup of Chroma {{ $labels.namespace }}/{{ $labels.chroma }} is delayed"
            description: "See the delay: kubectl chroma status {{ $labels.chroma }} -n {{ $labels.namespace }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromacontinuousbackupdelayed
        - alert: ChromaBackupShrank
          expr: |
            count by (namespace, chroma, valdoperatorrelease) (
              {__name__=~"kube_(chroma|valdoperatorrelease)_status_condition", type="BackupReady", reason="BackupShrank"}
            )
          labels: {severity: critical}
          annotations:
            summary: "{{ $labels.namespace }}/{{ $labels.chroma }}{{ $labels.valdoperatorrelease }} seems to have lost records"
            description: "Restore them, or confirm the loss: kubectl chroma explain {{ $labels.chroma }}{{ with $labels.valdoperatorrelease }}vor/{{ . }}{{ end }} -n {{ $labels.namespace }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromabackupshrank
        - alert: ChromaRestoreNeedsAttention
          # A retry can change the reason for a moment, so the last 5 minutes count. The backups are held now and were
          # 6 hours ago, with no other reason in between.
          expr: |
            count by (namespace, chroma, valdoperatorrelease) (
              last_over_time({__name__=~"kube_(chroma|valdoperatorrelease)_status_condition",
                type="DataRestored", status="False", reason=~"RestoreBlocked|RestoreIncomplete"}[5m])
              or (
                {__name__=~"kube_(chroma|valdoperatorrelease)_status_condition", reason="BackupHeld"}
                  and on (namespace, chroma, valdoperatorrelease)
                    {__name__=~"kube_(chroma|valdoperatorrelease)_status_condition", reason="BackupHeld"} offset 6h
                  unless on (namespace, chroma, valdoperatorrelease)
                    last_over_time({__name__=~"kube_(chroma|valdoperatorrelease)_status_condition",
                      type="BackupReady", reason!="BackupHeld"}[6h])
              )
            )
          for: 15m
          labels: {severity: critical}
          annotations:
            summary: "The restore of {{ $labels.namespace }}/{{ $labels.chroma }}{{ $labels.valdoperatorrelease }} is blocked, incomplete or very slow"
            description: "See the cause: kubectl chroma status {{ $labels.chroma }}{{ with $labels.valdoperatorrelease }}vor/{{ . }}{{ end }} -n {{ $labels.namespace }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromarestoreneedsattention
        - alert: ChromaUpgradeBlocked
          expr: kube_chroma_status_condition{type="UpgradeBlocked"} == 1
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: "A change of Chroma {{ $labels.namespace }}/{{ $labels.chroma }} is blocked: {{ $labels.reason }}"
            description: "See the next step: kubectl chroma explain {{ $labels.chroma }} -n {{ $labels.namespace }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromaupgradeblocked
        - alert: ChromaIndexingStalled
          expr: kube_chroma_status_condition{type="Indexing", status="False"} == 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: "Chroma {{ $labels.namespace }}/{{ $labels.chroma }} indexes some collections too slowly, or not at all"
            description: "See the fix: kubectl chroma status {{ $labels.chroma }} -n {{ $labels.namespace }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromaindexingstalled
        - alert: ChromaGarbageNotCollected
          expr: kube_chroma_status_condition{type="GarbageCollected", status="False"} == 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: "Chroma {{ $labels.namespace }}/{{ $labels.chroma }} does not delete old versions from its bucket"
            description: "See the fix: kubectl chroma status {{ $labels.chroma }} -n {{ $labels.namespace }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#chromagarbagenotcollected
        - alert: ValdNeedsAttention
          # Ready follows the agents and the gateway. It stays True during a held change, and while the index manager fails.
          expr: |
            count by (namespace, valdoperatorrelease) (
              kube_valdoperatorrelease_status_condition{type="Ready"} == 0
                or kube_valdoperatorrelease_status_condition{type="ServerReady", reason=~"ValdPodFailing|NoNodeWithLabels"}
                or kube_valdoperatorrelease_status_condition{type="UpgradeBlocked"} == 1
            ) unless on (namespace, valdoperatorrelease) kube_valdoperatorrelease_status_condition{reason="NoAgents"}
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: "Vald {{ $labels.namespace }}/{{ $labels.valdoperatorrelease }} is not ready, has a failing Pod, or holds a change"
            description: "See the cause: kubectl chroma status vor/{{ $labels.valdoperatorrelease }} -n {{ $labels.namespace }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#valdneedsattention
        - alert: ValdBackupOverdue
          # Like ChromaBackupOverdue.
          expr: |
            kube_valdoperatorrelease_status_condition{type="BackupReady", status="False"} == 0
              and on (namespace, valdoperatorrelease) kube_valdoperatorrelease_status_condition{type="BackupReady", status="False"} offset 15m
              and on (namespace, valdoperatorrelease)
                max by (namespace, valdoperatorrelease) (max_over_time(kube_valdoperatorrelease_status_condition{type="BackupReady"}[15m])) == 0
              unless on (namespace, valdoperatorrelease)
                count_over_time(kube_valdoperatorrelease_status_condition{reason="BackupShrank"}[15m])
          labels: {severity: warning}
          annotations:
            summary: "Vald {{ $labels.namespace }}/{{ $labels.valdoperatorrelease }} has no recent backup: {{ $labels.reason }}"
            description: "See the cause: kubectl chroma status vor/{{ $labels.valdoperatorrelease }} -n {{ $labels.namespace }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#valdbackupoverdue
        - alert: CrossplaneDown
          # Meanwhile, conditions keep their last values, so no other alert fires.
          expr: kube_deployment_status_replicas_available{namespace="crossplane-system", deployment="crossplane"} == 0
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: "Crossplane is down, so nothing reconciles the Chromas"
            description: "See the cause: kubectl describe pods -n crossplane-system -l app=crossplane"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#crossplanedown
        - alert: FunctionChromaFailing
          # Crossplane sets Synced to False if the function does not answer, or if Crossplane cannot write what it answers.
          expr: |
            {__name__=~"kube_(x?chroma|valdoperatorrelease)_status_condition", type="Synced", reason!="ReconcilePaused"} == 0
          for: 10m
          labels: {severity: critical}
          annotations:
            summary: "Crossplane cannot reconcile {{ $labels.customresource_kind }} {{ $labels.namespace }}/{{ $labels.chroma }}{{ $labels.valdoperatorrelease }}"
            description: "See whether the function is healthy: kubectl get functions"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/reference/alerts.md#functionchromafailing
