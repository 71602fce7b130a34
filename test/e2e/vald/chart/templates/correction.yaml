{{- with .Values.manager.index.corrector }}
{{- if .enabled }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "prefix" $ }}vald-index-correction
spec:
  schedule: "@daily"
  suspend: true
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: OnFailure
          containers:
          - name: vald-index-correction
            image: {{ include "image" $ }}
            args:
            - -agents={{ include "agents" $ }}
            - -replicas={{ $.Values.gateway.lb.gateway_config.index_replica }}
            - correction
{{- end }}
{{- end }}
