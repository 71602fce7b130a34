# docs/monitoring.md says what to do about each alert.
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
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/monitoring.md#chromadown
        - alert: ChromaDataDamaged
          # With LogIncomplete, the data is intact.
          expr: kube_chroma_status_condition{type="DataIntact", status="False", reason!="LogIncomplete"} == 0
          labels: {severity: critical}
          annotations:
            summary: "Data of Chroma {{ $labels.namespace }}/{{ $labels.chroma }} is damaged or missing: {{ $labels.reason }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/monitoring.md#chromadatadamaged
        - alert: ChromaVolumeAlmostFull
          expr: 1 - chroma_volume_free_bytes / chroma_volume_size_bytes > 0.8
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: "The volume of Chroma {{ $labels.namespace }}/{{ $labels.chroma }} is {{ $value | humanizePercentage }} full"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/monitoring.md#chromavolumealmostfull
        - alert: ChromaBackupOverdue
          # False now and 15 minutes ago, and never True in between. With "for", each new reason would start the 15 minutes again.
          expr: |
            kube_chroma_status_condition{type="BackupReady", status="False"} == 0
              and on (namespace, chroma) kube_chroma_status_condition{type="BackupReady", status="False"} offset 15m
              and on (namespace, chroma) max by (namespace, chroma) (max_over_time(kube_chroma_status_condition{type="BackupReady"}[15m])) == 0
          labels: {severity: warning}
          annotations:
            summary: "Chroma {{ $labels.namespace }}/{{ $labels.chroma }} has no recent backup: {{ $labels.reason }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/monitoring.md#chromabackupoverdue
        - alert: ChromaUpgradeBlocked
          expr: kube_chroma_status_condition{type="UpgradeBlocked"} == 1
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: "A change of Chroma {{ $labels.namespace }}/{{ $labels.chroma }} is blocked: {{ $labels.reason }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/monitoring.md#chromaupgradeblocked
        - alert: CrossplaneDown
          # Meanwhile, conditions keep their last values, so no other alert fires.
          expr: kube_deployment_status_replicas_available{namespace="crossplane-system", deployment="crossplane"} == 0
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: "Crossplane is down, so nothing reconciles the Chromas"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/monitoring.md#crossplanedown
        - alert: FunctionChromaFailing
          # Crossplane sets Synced to False if the function does not answer, or if Crossplane cannot write what it answers.
          expr: |
            {__name__=~"kube_(x?chroma|valdoperatorrelease)_status_condition", type="Synced", reason!="ReconcilePaused"} == 0
          for: 10m
          labels: {severity: critical}
          annotations:
            summary: "Crossplane cannot reconcile {{ $labels.customresource_kind }} {{ $labels.namespace }}/{{ $labels.chroma }}{{ $labels.valdoperatorrelease }}"
            runbook_url: https://github.com/function-chroma/function-chroma/blob/main/docs/monitoring.md#functionchromafailing
